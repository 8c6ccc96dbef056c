using System.IO.Compression;
using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests.Journal;
using Hhs.Actors.Tests.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Replicas;
using static Hhs.Actors.Tests.Attachments.SampleFiles;

namespace Hhs.Actors.Tests.Attachments;

public sealed class AddingTests : IDisposable
{
    private readonly ScratchStore _store = new();

    public void Dispose() => _store.Dispose();

    [Fact(Timeout = Hang.Test)]
    public async Task An_attachment_is_stored_encrypted_and_can_be_read_after_a_restart()
    {
        byte[] bytes = Bytes((20 * PieceCodec.Bytes) + 1);
        await File.WriteAllBytesAsync(_store.Beside("Fern.JPG"), bytes);
        var settings = new HhsSettings { DataDirectory = _store.Beside("") };
        var told = new List<long>();
        Attachment photo;
        await using (var node = await HhsNode.StartAsync(settings))
            photo = await node.Attachments.AddAsync(_store.Beside("Fern.JPG"), progress: new Told(told.Add));
        Assert.Equal(("Fern.JPG", bytes.Length, "image/jpeg"), (photo.Name, photo.Size, photo.Type));
        Assert.Equal(told.Order(), told);
        Assert.Equal(bytes.Length, told[^1]);
        Assert.Equal(0, _store.Ask("SELECT COUNT(*) FROM payload"));
        Assert.InRange(_store.Ask("SELECT SUM(LENGTH(texts)) FROM block"), bytes.Length, bytes.Length * 1.04);
        Assert.Equal(-1, (await File.ReadAllBytesAsync(_store.Path)).AsSpan().IndexOf(bytes.AsSpan(100, 16)));

        await using var again = await HhsNode.StartAsync(settings);
        Assert.Equal(new(bytes.Length, false), await again.Attachments.StatusAsync(photo));
        Assert.Equal(bytes, await again.ReadAsync(photo));
        Assert.Equal(photo.PieceCount + 1, (await again.EntriesAsync(photo)).Count);   // each with its true header
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Attachments_from_seekable_and_unseekable_streams_of_any_size_are_read_back_unchanged()
    {
        await using var node = await HhsNode.StartAsync(new());
        int[] sizes = [0, 0, 1, 32, PieceCodec.Bytes - 1, PieceCodec.Bytes, PieceCodec.Bytes + 1];
        var all = await Task.WhenAll(sizes.Select(size => node.Attachments.AddAsync(new MemoryStream(Bytes(size)), "a")));
        foreach (var one in all) Assert.Equal(Bytes((int)one.Size), await node.ReadAsync(one));

        var rest = await node.Attachments.AddAsync(new MemoryStream([1, 2, 3]) { Position = 1 }, @"C:\fakepath\rest.bin", "audio/x", preview: all[2]);
        Assert.Equal(("rest.bin", "audio/x", all[2]), (rest.Name, rest.Type, rest.Preview));
        Assert.Equal([2, 3], await node.ReadAsync(rest));

        var packed = new MemoryStream();
        using (var packing = new DeflateStream(packed, CompressionLevel.Fastest, leaveOpen: true)) packing.Write(Bytes(100_000));
        packed.Position = 0;
        var upload = await node.Attachments.AddAsync(new DeflateStream(packed, CompressionMode.Decompress), new string('x', 300) + ".png", preview: rest);
        Assert.Equal(Bytes(100_000), await node.ReadAsync(upload));
        Assert.Equal((255, "image/png", rest.Id, null), (upload.Name.Length, upload.Type, upload.Preview!.Id, upload.Preview.Preview));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("changed", RejectCode.InvalidOperation), InlineData("grown", RejectCode.InvalidOperation), InlineData("cut", RejectCode.InvalidOperation)]
    [InlineData("full", RejectCode.NotStored), InlineData("cancelled", null)]
    public async Task A_failed_or_cancelled_attachment_leaves_nothing_in_the_store(string mishap, RejectCode? code)
    {
        var disk = new FaultyJournal { FullForNow = true };
        await using var node = await HhsNode.StartAsync(new HhsSettings { Store = disk });
        using var cancel = new CancellationTokenSource();
        var content = new MemoryStream();
        content.Write(Bytes(3 * PieceCodec.Bytes));
        content.Position = 0;
        var writer = new AttachmentWriter(node.Runtime.Host, SystemRandom.Instance) { PiecesPerCommit = 1 };
        var failure = await Record.ExceptionAsync(
            () => writer.AddAsync(content, "a.wav", type: null, preview: null, new Told(AfterFirstPieceIsStored), cancel.Token));
        if (code is null) Assert.IsAssignableFrom<OperationCanceledException>(failure);
        else Assert.Equal(code, Assert.IsType<HhsException>(failure).Why.Code);
        Assert.Empty(disk.Objects);
        disk.DiskFull = false;
        Assert.Equal([1], await node.ReadAsync(await node.Attachments.AddAsync(new MemoryStream([1]), "next")));

        void AfterFirstPieceIsStored(long done)
        {
            if (done != 2 * PieceCodec.Bytes) return;
            Assert.Equal(2, disk.Objects.Single().EntryCount);
            switch (mishap)
            {
                case "changed": content.GetBuffer()[content.Length - 1]++; break;
                case "grown": content.SetLength(content.Length + 1); break;
                case "cut": content.SetLength(content.Length - 1); break;
                case "full": disk.DiskFull = true; break;
                default: cancel.Cancel(); break;
            }
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_oversized_file_or_an_invalid_name_type_or_path_is_refused_and_nothing_is_stored()
    {
        await using var node = await HhsNode.StartAsync(new());
        var large = await Assert.ThrowsAsync<HhsException>(() => node.Attachments.AddAsync(new Overlong(), "film.mp4"));
        Assert.Equal((RejectCode.OverLimit, "film.mp4 has 1073741825 bytes"), (large.Why.Code, string.Concat(large.Message.Where(unit => unit != ','))[..29]));
        await Assert.ThrowsAsync<ArgumentException>(() => node.Attachments.AddAsync(Stream.Null, "pictures/"));
        await Assert.ThrowsAsync<ArgumentException>(() => node.Attachments.AddAsync(Stream.Null, "a", type: new string('x', 128)));
        await Assert.ThrowsAsync<IOException>(() => node.Attachments.AddAsync(_store.Beside("")));
        var missing = await Assert.ThrowsAnyAsync<IOException>(() => node.Attachments.AddAsync("~/no such file of a test"));
        Assert.Contains(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), missing.Message, StringComparison.Ordinal);
        Assert.Empty(await node.Objects.ListAsync());
    }

    [Fact]
    public void Attachment_pieces_are_stored_in_small_batches_and_do_not_stay_in_memory()
    {
        var piece = AttachmentPayloads.Piece([1]);
        byte[] hash = Entry.Make(piece, Position.Empty).Header.PayloadHash.ToBytes();
        List<Entry> entries = [Entry.Make(AttachmentPayloads.Create([.. Enumerable.Repeat(hash, 20).SelectMany(one => one)]), Position.Empty)];
        while (entries.Count <= 20) entries.Add(Entry.Make(piece, Position.Of(entries[^1].Hash)));
        var payloads = new PayloadStore(entries[0].Hash, new MemoryJournal(), 1 << 20);
        var local = new LocalObject(Replica.Empty(entries[0].Hash, payloads, TypeRegistry.BuiltIn), payloads);
        local.Judge(entries);

        IReadOnlyList<ContentHash> first = local.MarkStored(local.TakeNextUnstored()), second = local.MarkStored(local.TakeNextUnstored());

        Assert.Equal(16, first.Count);
        Assert.Equal(entries.Select(entry => entry.Hash), [.. first, .. second]);
        Assert.All(entries, entry => Assert.False(payloads.TryRead(entry.Hash, out _)));   // the journal was given none of them
    }

    private sealed class Overlong : MemoryStream
    {
        public override long Length => PieceCodec.FileBytesMax + 1;
    }
}
