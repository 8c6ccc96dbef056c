using System.Collections.Concurrent;
using Hhs.Actors;
using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Gives one command access to the objects of a store, either through a full node or through a lightweight <c>LoopPeer</c>, which has no actors.
/// </summary>
/// <remarks>The <c>LoopPeer</c> is used where possible, because an actor system takes longer to start than most commands take to run.</remarks>
internal sealed class StoredObjects : IAsyncDisposable
{
    private readonly HhsNode? _node;
    private readonly LoopPeer? _peer;
    // For each opened object, this holds the number of quarantined entries at the last check.
    private readonly ConcurrentDictionary<ContentHash, int> _reportedDamage = new();

    /// <summary>Accesses the objects through a node. Disposing this instance also disposes the node.</summary>
    public StoredObjects(HhsNode node, SecretKey identity) => (_node, Journal, Identity) = (node, node.Journal, identity);

    /// <summary>Accesses the objects of a store that no node has open, without starting actors.</summary>
    /// <param name="journal">The store.</param>
    /// <param name="identity">The secret key of the store's node.</param>
    /// <param name="settings">The settings for object types, stamps and attachments.</param>
    /// <param name="isSerial">See <see cref="PeerEnvironment.IsSerial"/>.</param>
    public StoredObjects(IJournal journal, SecretKey identity, HhsSettings settings, bool isSerial)
    {
        var environment = PeerEnvironment.Default with { Identity = identity, IsOffline = true, IsSerial = isSerial, Stamps = settings.Stamps };
        environment = environment with { Attachments = settings.Attachments, IsStoreShared = settings.Journal.IsShared, Stamp = NodeSealing.StampOf(settings) };
        _peer = new(journal, _ => throw new NotSupportedException("there is no network"), types: settings.TypesWithRules, environment: environment);
        (Journal, Identity) = (journal, identity);
    }

    public IJournal Journal { get; }

    /// <summary>
    /// Gets or sets the output for warnings about quarantined entries. Null if the command reports such damage itself.
    /// </summary>
    public Report? Warnings { get; set; }

    /// <summary>Gets the secret key of the store's node.</summary>
    public SecretKey Identity { get; }

    public PublicKey PublicKey => Identity.PublicKey;

    /// <summary>Gets whichever runs the objects for this command: the full node, or the lightweight <c>LoopPeer</c>.</summary>
    public IPersonHost Host => (IPersonHost?)_node?.Runtime.Host ?? _peer!;

    /// <summary>
    /// Gets the user's home object. It is a private object that lists the user's other private objects, the user's devices, and the names
    /// that the user gave to people.
    /// </summary>
    public PersonHome Home => HomeSync.Home;

    /// <summary>Gets the service that updates the user's home object.</summary>
    public PrivateIndexSync HomeSync => _node?.PrivateIndex ?? _peer!.PrivateIndex;

    /// <summary>Gets the store that adds and reads attachments.</summary>
    public AttachmentStore Attachments => _node?.Attachments ?? new(_peer!);

    /// <summary>Gets the attachment manager, which knows the attachments that each object refers to.</summary>
    public AttachmentManager AttachmentManager => _node?.Kept ?? _peer!.Attachments;

    /// <summary>Gets the devices of this device's user.</summary>
    public OwnDevices Devices => new(Host, Home);

    /// <summary>Opens a stored object, and warns if it has damaged entries.</summary>
    public async Task<ObjectHandle> OpenAsync(ContentHash id)
    {
        try
        {
            return await (_node?.OpenAsync(id) ?? _peer!.FollowAsync(id));
        }
        finally
        {
            WarnOfNewDamage(id);
        }
    }

    public Task<WaitReport> ReadWaitsAsync(CancellationToken cancel) =>
        _node?.Peers.ReadWaitsAsync(cancel) ?? WaitReport.ReadAsync(_peer!, Journal, _peer!.Replicas.Restores!, cancel);

    /// <summary>Creates an object.</summary>
    public Task<ObjectHandle> CreateAsync(ObjectsProtocol.Create create) =>
        _node?.Objects.CreateAsync(create) ?? _peer!.CreateAsync(create.Payload, create.Rules, create.IsPrivate);

    public async ValueTask DisposeAsync()
    {
        // Check the opened objects for damage again. Damage is only detected when an entry is read, so the command may have found some since it opened them.
        foreach (var (id, _) in _reportedDamage) WarnOfNewDamage(id);
        if (_node is not null)
        {
            await _node.DisposeAsync();
            return;
        }
        await _peer!.Loop.InvokeAsync(SaveIndexes);
        await _peer.DisposeAsync();
    }

    private void WarnOfNewDamage(ContentHash id)
    {
        if (Warnings is not { } report) return;
        try
        {
            int missing = Journal.QuarantinedOf(id);
            if (missing > _reportedDamage.GetValueOrDefault(id)) DamageCheck.Warn(report, Journal, id);
            _reportedDamage[id] = missing;
        }
        catch (Exception failure) when (failure is JournalException or ObjectDisposedException)
        {
            // The store is unavailable. The command reports that error itself, so it is ignored here.
        }
    }

    // Saves the index of each open object, so that the next command can open a long object quickly.
    private void SaveIndexes()
    {
        try
        {
            foreach (var open in _peer!.Replicas.Open) if (open.Local is { } local) ReplicaStorage.SaveIndex(Journal, local.Replica);
        }
        catch (JournalException)   // The index is only a cache, and is rebuilt the next time.
        {
        }
    }
}
