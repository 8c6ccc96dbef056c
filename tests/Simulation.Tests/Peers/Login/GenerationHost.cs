using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Hosting;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Carries out the real <see cref="GenerationSteps"/> on the simulated server, from one start to the next crash.</summary>
/// <remarks>Each use of the store takes some virtual time, so that the messages of devices arrive between the stages.</remarks>
internal sealed class GenerationHost(ServerWorld world, LoopPeer peer, IServerObjects objects) : IGenerationHost
{
    private readonly LoginRecords _records = new(peer.Journal);

    public IJournal Journal => peer.Journal;

    public SecretKey Identity => peer.Identity;

    public TimeProvider Time => peer.Time;

    public IObjectHost Objects
    {
        get
        {
            // A node refuses each request for a frozen id. A LoopPeer does so only while it has a driver for that id.
            var obsolete = new GenerationStore(Journal).Read(ServerWorld.CollectionName).Pending?.Obsolete ?? [];
            foreach (var id in obsolete.Where(id => FrozenObjects.Contains(Journal, id)))
            {
                // A restored store can lack the object. Without an allow list, a LoopPeer would request it from every device, which no login socket does.
                bool hasCurrentList = Journal.Contains(id, id) && Journal.TryGetSetting(StoreKeys.Audience + id, out _);
                if (!hasCurrentList) peer.Replicas.AllowLists.Set(id, [Identity.KeyId]);
                peer.Replicas.GetOrOpen(id);
            }
            return peer;
        }
    }

    /// <summary>Runs work on the event loop, where the caller then continues. After a crash, the task never completes.</summary>
    public Task WithStoreAsync(Action work)
    {
        var done = new TaskCompletionSource();
        peer.Loop.Schedule(world.Clock.Between(0, 20), () =>
        {
            peer.Replicas.Commit();
            if (world.Server.IsUp) work();
            if (world.Server.IsUp) done.SetResult();
        });
        return done.Task;
    }

    public IReadOnlyList<Literal.Map> PayloadsOf(string name, long origin, long generation)
    {
        var workload = name == ServerWorld.CollectionName ? world.Workload : world.Notes.Workload;
        return workload.CreatePayloads(Identity.PublicKey, $"{name} {origin}", $"{name} {generation}");
    }

    public Task CreateAsync(string name, IReadOnlyList<Literal.Map> payloads) => WithStoreAsync(() =>
    {
        _records.SetName(GenerationSteps.IdOf(payloads[^1]), name);
        foreach (var create in payloads.Select(payload => TypeRegistry.BuiltIn.CreateEntry(payload, null)))
        {
            if (Journal.Contains(create.Hash, create.Hash)) continue;
            peer.Replicas.AllowLists.Set(create.Hash, [Identity.KeyId]);
            world.Server.Apply(create.Hash, new ObjectProtocol.CreateWith(create));
        }
    });

    public Task PrepareFilesAsync(ContentHash frozen, ContentHash? copy) => new CollectionFiles(objects).PrepareAsync(frozen, copy);

    public Task MoveRightsAsync(string name, IReadOnlyList<ContentHash> obsolete, ContentHash? copy) => WithStoreAsync(() =>
    {
        if (copy is { } id) _records.MoveRights(name, obsolete[0], id);
        else _records.DeleteRights(name, obsolete);
    });

    public async Task DropAsync(ContentHash id)
    {
        await peer.DeleteAsync(id).ConfigureAwait(false);
        await peer.Attachments.FreeOfAsync(id, []).ConfigureAwait(false);
        await WithStoreAsync(() => _records.DeleteRecordsOf(id)).ConfigureAwait(false);
    }

    public void ReportLateWrites(string name, IReadOnlyList<ListedWrite> writes) =>
        LostWriteFindings.ReportLate(world.Server.Logins.Host.Recovery, name, writes);

    public void ReportRefusedWrites(string name, ContentHash former, KeyId author, IReadOnlyList<ContentHash> entries) =>
        LostWriteFindings.ReportRefused(world.Server.Logins.Host.Recovery, name, _records.UserIdOf(former, author), entries);

    public void OnChanged(string name, IReadOnlyList<ContentHash> obsolete)
    {
        world.Server.Trace($"has dropped {obsolete.Count} objects");
        world.Server.Logins.OnReplaced(name);
    }
}
