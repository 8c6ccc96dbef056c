using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>After a restore, Ann's modified client sends entries that no check sees. They must not make the server's repair change an item.</summary>
[Trait("Category", "Long")]
public sealed class ForgedRepairTests : IAsyncLifetime
{
    private readonly LostWrites _lost = new(Map) { Write = async ann => await (await ann.MapAsync<Part>(Map)).PutAsync("ink", new("bad")) };
    private UserDevice _ann = null!, _eve = null!;
    private IReplicatedMap<Part> _parts = null!;
    private Position _beforeMerge = null!;

    public async ValueTask InitializeAsync()
    {
        await _lost.RunAsync();
        _ann = await _lost.ConnectAnnAsync();
        _parts = await _ann.MapAsync<Part>(Map);
        _beforeMerge = await HeadsAsync();
        _eve = await _lost.BringBackAsync();
        await _lost.ReceiveAllAsync(_ann);
    }

    public async ValueTask DisposeAsync()
    {
        if (_ann is not null) await _ann.DisposeAsync();
        if (_eve is not null) await _eve.DisposeAsync();
        await _lost.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_echo_at_an_old_version_removes_no_item()
    {
        await PutAsync("cap", new("frozen"));

        await ForgeAsync(ItemTransaction.Echo(["cap"]), _beforeMerge);

        Assert.Equal(new("frozen"), await _lost.Server.Parts().GetAsync("cap"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_removal_of_a_missing_item_does_not_remove_it_after_it_is_added()
    {
        await ForgeAsync(RecordPayloads.Remove("cap/"), _beforeMerge);

        await ForgeAsync(RecordPayloads.Set(("cap/", Literal.Map.Of(("name", "frozen")))), _beforeMerge, time: 1);

        Assert.Equal(new("frozen"), await _lost.Server.Parts().GetAsync("cap"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_echo_does_not_make_a_removal_win_that_has_lost_against_an_edit()
    {
        await PutAsync("cap", new("cap"));
        var added = await HeadsAsync();
        await PutAsync("cap", new("edited"));
        await ForgeAsync(RecordPayloads.Remove("cap/"), added);

        await ForgeAsync(ItemTransaction.Echo(["cap"]), _beforeMerge);

        Assert.Equal(new("edited"), await _lost.Server.Parts().GetAsync("cap"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_saved_write_cannot_be_withdrawn_after_another_write_with_its_id_is_refused()
    {
        string id = await PutAsync("cap", new("frozen"));
        await ForgeAsync(RecordPayloads.Remove("cap/"), await HeadsAsync(), id);

        await ForgeAsync(ItemTransaction.Echo([Withdrawals.KeyOfUndo(id, "cap"), Withdrawals.KeyOfRemoval(id, "cap")]), await HeadsAsync());

        Assert.Equal(new("frozen"), await _lost.Server.Parts().GetAsync("cap"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_echo_with_the_id_of_a_count_does_not_cancel_the_additions_since()
    {
        await _parts.AddStockAsync("pen", 1);
        var addition = await ReadAsync(map => GuardedObject.WithoutEnvelope(map.Scope.PayloadOf(map.Scope.Log.Count - 1)));
        string id = await PutAsync("pen", new("pen", Stock: 100));
        await _parts.AddStockAsync("pen", -30);
        await ForgeAsync(ItemTransaction.Echo(["missing"]), await HeadsAsync(), id);

        await ForgeAsync(addition, _beforeMerge);

        Assert.Equal(71, (await _lost.Server.Parts().GetAsync("pen"))!.Stock);
    }

    // Returns the id of the write.
    private async Task<string> PutAsync(string key, Part part)
    {
        await _parts.PutAsync(key, part);
        await _ann.SavedAsync(Map);
        return await ReadAsync(map => WriteIds.Of(map, map.Scope.Log.Count - 1));
    }

    private async Task ForgeAsync(Literal.Map operation, Position at, string? id = null, long time = FarFuture)
    {
        string nonce = new Stamp(time, "byAnn000", Name: null) { Prefix = id }.ToNonce();
        var handle = await _ann.Peer.FollowAsync(_ann.IdOf(Map));
        await handle.ApplyAsync(new ObjectMessages.At(at, new ObjectMessages.Operation(operation.With(GuardedObject.Nonce, nonce))));
        await _ann.SavedAsync(Map);
    }

    private Task<Position> HeadsAsync() => ReadAsync(map => map.Scope.Log.Frontier);

    private async Task<T> ReadAsync<T>(Func<ReplicatedObject, T> read) =>
        await _ann.Peer.Loop.GetAsync(() => read(_ann.Peer.Replicas.GetOrOpen(_ann.IdOf(Map)).Object!));

    private const long FarFuture = 1L << 45;
}
