using System.Collections.Concurrent;
using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Peer;

namespace Hhs.Node.Commands;

/// <summary>Objects of a store, for one command: by the node that has it open, or without actors, which take longer to start than most commands run.</summary>
internal sealed class StoredObjects : IAsyncDisposable
{
    private readonly HhsNode? _node;
    private readonly LoopPeer? _peer;
    private readonly ConcurrentDictionary<ContentHash, int> _reported = new();   // of each opened object, the quarantined entries in its last warning

    /// <summary>Those of a node, which is disposed of with them.</summary>
    public StoredObjects(HhsNode node, SecretKey identity) => (_node, Journal, Identity) = (node, node.Journal, identity);

    /// <summary>Those of a store that nobody has open.</summary>
    /// <param name="journal">The store.</param>
    /// <param name="identity">Key of the store's node.</param>
    /// <param name="settings">The types that it knows, and its stamps.</param>
    /// <param name="isSerial">See <see cref="PeerEnvironment.IsSerial"/>.</param>
    public StoredObjects(IJournal journal, SecretKey identity, HhsSettings settings, bool isSerial)
    {
        var alone = PeerEnvironment.OfSystem with { Identity = identity, IsAlone = true, IsSerial = isSerial, Stamps = settings.Stamps };
        alone = alone with { Attachments = settings.Attachments, IsStoreShared = settings.Journal.IsShared };
        _peer = new(journal, _ => throw new NotSupportedException("there is no network"), types: settings.TypesWithRules, environment: alone);
        (Journal, Identity) = (journal, identity);
    }

    public IJournal Journal { get; }

    /// <summary>Gets a warning for each opened object that has quarantined entries; null if the command reports that itself.</summary>
    public Report? Warnings { get; set; }

    /// <summary>Key of the store's node.</summary>
    public SecretKey Identity { get; }

    public PublicKey PublicKey => Identity.PublicKey;

    /// <summary>The node, or the peer in its place.</summary>
    public IPersonHost Host => (IPersonHost?)_node ?? _peer!;

    /// <summary>The home of the person to whom this device belongs.</summary>
    public PersonHome Home => Keeper.Home;

    /// <summary>Keeps that home complete.</summary>
    public PrivateIndexSync Keeper => _node?.Keeper ?? _peer!.Keeper;

    /// <summary>Adds and reads files.</summary>
    public AttachmentStore Attachments => _node?.Attachments ?? new(_peer!);

    /// <summary>Knows which files the objects name.</summary>
    public AttachmentKeeper Kept => _node?.Kept ?? _peer!.Kept;

    /// <summary>The devices of a person.</summary>
    public OwnDevices Devices => new(Host, Home);

    /// <summary>An object that is here.</summary>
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

    /// <summary>Makes an object.</summary>
    public Task<ObjectHandle> CreateAsync(ObjectsProtocol.Create create) =>
        _node?.CreateAsync(create) ?? _peer!.CreateAsync(create.Payload, create.Rules, create.IsPrivate);

    public async ValueTask DisposeAsync()
    {
        // The command can have been the first to read a damaged entry.
        foreach (var (id, _) in _reported) WarnOfNewDamage(id);
        if (_node is not null)
        {
            await _node.DisposeAsync();
            return;
        }
        await _peer!.Loop.DoAsync(KeepIndexes);
        await _peer.DisposeAsync();
    }

    private void WarnOfNewDamage(ContentHash id)
    {
        if (Warnings is not { } report) return;
        try
        {
            int missing = Journal.QuarantinedOf(id);
            if (missing > _reported.GetValueOrDefault(id)) Damage.Warn(report, Journal, id);
            _reported[id] = missing;
        }
        catch (Exception failure) when (failure is JournalException or ObjectDisposedException)
        {
            // The command's own result says that the store is unavailable.
        }
    }

    // The next command opens a long object by it.
    private void KeepIndexes()
    {
        try
        {
            foreach (var open in _peer!.Replicas.Open) if (open.Local is { } local) StoredReplica.KeepIndex(Journal, local.Replica);
        }
        catch (JournalException)   // it is made anew the next time
        {
        }
    }
}
