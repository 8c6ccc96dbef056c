using Hhs.Actors;
using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Carries out the work of <see cref="GenerationSteps"/> on a node.</summary>
/// <remarks>
/// An object's id is derived from the node's key, the collection's name and the generation. So all nodes of a cluster create the same object.
/// A server that has lost its data but kept its key also creates the same object again, if the name never left its first generation.
/// </remarks>
/// <param name="node">The node.</param>
/// <param name="registrations">The app's collections and families.</param>
/// <param name="onChanged">Receives each name that has moved, was deleted or is in use again.</param>
internal sealed class NodeGenerationHost(HhsNode node, IEnumerable<ServedName> registrations, Action<string> onChanged) : IGenerationHost
{
    private readonly LoginRecords _records = new(node.Journal);

    /// <summary>Returns the recovery that gets the findings.</summary>
    public Func<ServerRecovery>? Recovery { get; init; }

    public IJournal Journal => node.Journal;

    public SecretKey Identity => node.Identity;

    public TimeProvider Time => TimeProvider.System;

    public IObjectHost Objects => node.Runtime.Client;

    public Task WithStoreAsync(Action work) => node.Scheduler.CallAsync(work);

    public IReadOnlyList<Literal.Map> PayloadsOf(string name, long origin, long generation)
    {
        var served = registrations.FirstOrDefault(one => one.Covers(name)) ?? throw HhsException.Invalid($"the app does not register '{name}'");
        string seed = SeedOf(name, generation);
        var data = served.Create(seed, node.PublicKey);
        if (served.Kind == ServedSpace.Kind) return [data];

        const string write = WriterMessages.Permission;
        string originSeed = origin == generation ? seed : SeedOf(name, origin);
        var permissions = CapabilityPayloads.Create(CapabilityType.Ours, originSeed, [node.PublicKey], new Dictionary<string, string[]> { [write] = [] });
        var required = new Dictionary<string, string> { [AuthorityRules.All] = write };
        return [permissions, new AuthorityRules($"{GenerationSteps.IdOf(permissions)}", required, [], RefAdvanceCreators: true).WriteTo(data)];
    }

    public async Task CreateAsync(string name, IReadOnlyList<Literal.Map> payloads)
    {
        ContentHash[] ids = [.. payloads.Select(GenerationSteps.IdOf)];
        var id = ids[^1];
        var hidden = new Audience.Keys([node.KeyId]);
        // The name is recorded first, because the object looks its check up by that record. The allow lists share that commit.
        List<KeyValuePair<string, ReadOnlyMemory<byte>?>> settings = [LoginRecords.NameSetting(id, name)];
        foreach (var each in ids) settings.Add(new(StoreKeys.Audience + each, hidden.Write()));
        Journal.PutSettings(settings);
        try
        {
            await Task.WhenAll(ids.Select(each => node.Peers.OfferToAsync(each, hidden))).ConfigureAwait(false);
            foreach (var payload in payloads) await node.Objects.CreateAsync(payload).ConfigureAwait(false);
        }
        catch (HhsException) when (FrozenObjects.Contains(Journal, id))
        {
            _records.DeleteName(id);   // Another instance has deleted the collection, so its name must not remain.
            throw;
        }
    }

    public Task PrepareFilesAsync(ContentHash frozen, ContentHash? copy) => new CollectionFiles(new NodeServerObjects(node)).PrepareAsync(frozen, copy);

    public Task MoveRightsAsync(string name, IReadOnlyList<ContentHash> obsolete, ContentHash? copy) => WithStoreAsync(() =>
    {
        if (copy is { } id) _records.MoveRights(name, obsolete[0], id);
        else _records.DeleteRights(name, obsolete);
    });

    public async Task DropAsync(ContentHash id)
    {
        // The node's public DropAsync would first search all other objects for references to this one.
        await node.Runtime.Host.DeleteAsync(id).ConfigureAwait(false);
        await StoreScheduler.ResumeAsync(node.Kept.FreeOfAsync(id, [])).ConfigureAwait(false);
        ObjectSettingsCleanup.DeleteBeforeEntries(Journal, id);   // A node of a cluster skips these settings when it drops an object.
        ObjectSettingsCleanup.DeleteAfterEntries(Journal, id);
        _records.DeleteRecordsOf(id);
    }

    public void ReportLateWrites(string name, IReadOnlyList<ListedWrite> writes) => LostWriteFindings.ReportLate(Recovery!(), name, writes);

    public void ReportRefusedWrites(string name, ContentHash former, KeyId author, IReadOnlyList<ContentHash> entries) =>
        LostWriteFindings.ReportRefused(Recovery!(), name, _records.UserIdOf(former, author), entries);

    public void OnChanged(string name, IReadOnlyList<ContentHash> obsolete)
    {
        foreach (var id in obsolete) GrowthActor.Announce(node.System, id);   // This makes the feeds look at the name.
        onChanged(name);
    }

    // A name has no control characters, so the tab cannot make the seed of another name.
    private string SeedOf(string name, long generation) => NodeActor.SeedOf(node.Identity, generation == 0 ? name : $"{name}\t{generation}");
}
