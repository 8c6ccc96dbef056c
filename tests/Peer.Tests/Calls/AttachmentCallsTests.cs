using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Register;
using Hhs.Peer.Tests.Store;

namespace Hhs.Peer.Tests.Calls;

/// <summary>Attachments in the peer of a page, with its two files.</summary>
public sealed class AttachmentCallsTests
{
    private readonly MemoryFile _records = new(), _pieces = new();
    private static readonly byte[] Photo = new Random(1).GetItems<byte>([1, 2, 3, 250], 200_000);

    [Fact(Timeout = Hang.Test)]
    public async Task An_attachment_that_does_not_fit_in_the_store_is_refused_leaves_no_data_and_affects_no_other_object()
    {
        await using var tab = NewTab();
        bool isOtherRefused = false;
        tab.Replicas.Refused += _ => isOtherRefused = true;
        _pieces.Room = 3 * PieceCodec.EncryptedBytes;   // all but the last commit fit
        Assert.Equal(RejectCode.NotStored, (await Assert.ThrowsAsync<HhsException>(() => AddAsync(tab, Photo))).Why.Code);
        Assert.Equal((false, 0, 0L), (isOtherRefused, tab.Journal.Objects.Count, _pieces.Length));
        Assert.Equal(Photo[..100], await ReadAsync(tab, await AddAsync(tab, Photo[..100])));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Unused_attachments_are_unloaded_and_can_be_read_again()
    {
        await using var tab = NewTab();
        var added = new List<Literal>();
        for (int i = 1; i <= 20; i++) added.Add(await AddAsync(tab, Photo[..i]));
        await Eventually.Holds(() => tab.RunAndCommitAsync(() => Task.FromResult(tab.Replicas.Open.Count <= 16)), "most are closed");
        Assert.Equal(Photo[..1], await ReadAsync(tab, added[0]));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Reading_an_attachment_downloads_a_damaged_piece_again_from_a_peer()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var photo = (await node.Attachments.AddAsync(new MemoryStream(Photo), "fern.jpg")).ToLiteral();
        var album = await node.Objects.CreateAsync<LogHandle>();
        await album.AppendAsync(photo);
        await using var tab = NewTab();
        tab.AddPeer(node.Address());
        await (await tab.FollowAsync(album.Id)).WhenHereAsync();
        Assert.Equal(Photo, await ReadAsync(tab, photo));
        await tab.Loop.InvokeAsync(() => _pieces.Write(PieceCodec.EncryptedBytes + 7, "wrong"u8));
        Assert.Equal(Photo, await ReadAsync(tab, photo));
        Assert.Single(tab.Journal.Quarantine);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Freeing_deletes_a_replaced_attachment_and_keeps_one_that_the_previous_tab_had_just_added()
    {
        Literal held;
        await using (var first = NewTab())
        {
            held = await AddAsync(first, Photo[..100]);
            var logo = new RegisterHandle(await first.CreateAsync(RegisterPayloads.Create("logo", await AddAsync(first, Photo))));
            await logo.SetAsync("none");
        }
        await using var tab = NewTab();
        var free = CallTable.All.Single(call => call.Name == "attachment.free");
        var freed = (Literal.Map)await tab.RunAndCommitAsync(() => free.InvokeAsync(new(tab, Literal.Map.Empty)));
        Assert.Equal(Literal.Map.Of(("count", 1), ("inDoubt", 0)), freed.Without("bytes"));
        Assert.InRange(_pieces.Length, 1, PieceCodec.EncryptedBytes);
        Assert.Equal(Photo[..100], await ReadAsync(tab, held));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_photo_loses_its_location_unless_the_page_keeps_its_metadata()
    {
        await using var tab = NewTab();
        byte[] photo = [0xFF, 0xD8, 0xFF, 0xE1, 0, 25, .. "http://ns.adobe.com/GPS"u8, 0xFF, 0xD9], plain = [0xFF, 0xD8, 0xFF, 0xD9];
        Assert.Equal(plain, await ReadAsync(tab, await AddAsync(tab, photo)));

        var arguments = Literal.Map.Of(("name", "fern.jpg"), ("keepMetadata", true));
        var kept = (Literal.Map)await AttachmentCalls.AddAsync(new(tab, arguments), new MemoryStream(photo), _ => { }, default);
        Assert.Equal(photo, await ReadAsync(tab, kept["attachment"]!));
    }

    private LoopPeer NewTab() =>
        new(new FileJournal(_records, _pieces), WebSocketFrames.ConnectAsync, environment: PeerEnvironment.Default with { PieceTimeout = Hang.Wait });

    private static async Task<Literal> AddAsync(LoopPeer tab, byte[] bytes) =>
        ((Literal.Map)await AttachmentCalls.AddAsync(new(tab, Literal.Map.Of(("name", "fern.jpg"))), new MemoryStream(bytes), _ => { }, default))["attachment"]!;

    private static async Task<byte[]> ReadAsync(LoopPeer tab, Literal attachment)
    {
        using var read = new MemoryStream();
        await AttachmentCalls.ReadAsync(new(tab, Literal.Map.Of(("attachment", attachment))), bytes => read.WriteAsync(bytes).AsTask(), _ => { }, default);
        return read.ToArray();
    }
}
