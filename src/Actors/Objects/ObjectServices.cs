using System.Diagnostics;
using Akka.Actor;
using Hhs.Actors.Gossip;
using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Objects;

/// <summary>Services of a node that every object and gossip channel works with.</summary>
/// <param name="Journal">For reads; safe beside the journal actor.</param>
/// <param name="JournalActor">For writes.</param>
/// <param name="Mesh">Where topics are registered.</param>
/// <param name="Identity">Who signs what this node writes.</param>
/// <param name="Types">The types known here.</param>
/// <param name="Random">Randomness for the protocols.</param>
/// <param name="Sync">Bounds of the sync protocol.</param>
/// <param name="Settings">Bounds of objects.</param>
public sealed record ObjectServices(
    IJournal Journal,
    IActorRef JournalActor,
    IActorRef Mesh,
    SecretKey Identity,
    TypeRegistry Types,
    IRandomSource Random,
    SyncSettings Sync,
    ObjectSettings Settings)
{
    /// <summary>Who is asked before an object that a hosted one observes is fetched; nobody on a node that is no relay.</summary>
    public IActorRef Relay { get; init; } = ActorRefs.Nobody;

    /// <summary>Whether nobody will ever be connected, so that an object that is not here will not come.</summary>
    internal bool IsOffline { get; init; }

    /// <summary>The peers that the settings name, with their keys: they are believed about what objects hold of which only a part is here.</summary>
    internal IReadOnlyList<KeyId> NamedPeers { get; init; } = [];

    /// <summary>Whether other nodes have objects of the same store. Then an object is here only after <see cref="ObjectsProtocol.Acquire"/>.</summary>
    internal bool IsShared { get; init; }

    /// <summary>How long a shared object that another writer has taken from this node is left to that one, whoever asks for it here.</summary>
    internal TimeSpan LeftAfterFenced { get; init; }

    /// <summary>Time and name of what an asker writes now; null for neither.</summary>
    internal Func<object, Stamp>? StampFor { get; init; }

    /// <inheritdoc cref="ReplicaSetup.MayName"/>
    internal Action<ContentHash>? MayName { get; init; }

    /// <summary>Room for entries that wait, which all objects share.</summary>
    internal WaitingRoom WaitingRoom { get; } = new(Sync.WaitingBytesOfAllMax);

    /// <summary>The channel of sleeping objects; the registry sets it.</summary>
    internal IActorRef Sleepers { get; init; } = ActorRefs.Nobody;

    internal GossipSetup ForGossip => new(Mesh, Sleepers, Random, Sync, WaitingRoom, Settings.FetchTimeout);

    /// <summary>Surroundings of one object's machine, with a clock that starts now.</summary>
    internal ReplicaSetup SetupWith(IForeignObjects observed)
    {
        long started = Stopwatch.GetTimestamp();
        return new(observed, Identity, Random, () => Stopwatch.GetElapsedTime(started)) { IsAlone = IsOffline, StampFor = StampFor, MayName = MayName };
    }

    /// <summary>Refuses an asker after a moment: something that was written here may still be on its way, and answer it first.</summary>
    internal static void RefuseSoon(IActorContext context, IActorRef asker, ObjectProtocol.Refused refusal) =>
        context.System.Scheduler.ScheduleTellOnce(OfflineWait, asker, refusal, context.Self);

    private static readonly TimeSpan OfflineWait = TimeSpan.FromSeconds(2);
}
