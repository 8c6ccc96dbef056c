using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Settings;
using Hhs.Actors.Transport;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>The core of a node, as its features see it. <see cref="NodeActor"/> fills it while the node starts.</summary>
/// <remarks>Use it only on that actor's thread, except for <see cref="Settings"/> and <see cref="Warn"/>.</remarks>
internal sealed class NodeContext(IActorContext actor, HhsSettings settings)
{
    /// <summary>The context of <see cref="NodeActor"/>, which is the parent of the features' actors.</summary>
    public IActorContext Actor { get; } = actor;

    public HhsSettings Settings { get; } = settings;

    public ILoggingAdapter Log { get; } = actor.GetLogger();

    public IJournal Journal { get; set; } = null!;

    public RestoreWatch Restores { get; set; } = null!;

    public SecretKey Identity { get; set; } = null!;

    public IActorRef JournalActor { get; set; } = ActorRefs.Nobody;

    public IActorRef Mesh { get; set; } = ActorRefs.Nobody;

    public IActorRef Objects { get; set; } = ActorRefs.Nobody;

    /// <summary>The transports by their URI schemes.</summary>
    public Dictionary<string, ITransport> Transports { get; } = new(StringComparer.Ordinal);

    /// <summary>The addresses that are bound so far.</summary>
    public List<Uri> Listening { get; } = [];

    public HandshakeSettings Handshake => HandshakeSettings.For(Identity, Settings.RefuseOriginal);

    // A relay must see all objects of its node, so that it never hosts one of them for a peer.
    public bool HidesCollections => Settings.HasFamilies && !Settings.Relay.Enabled;

    public bool IsOnDemand => HidesCollections && !Settings.Singletons.IsShared;

    /// <summary>An app's server lists its objects only once it may meet peers, because logged-in devices name the objects that they need.</summary>
    public void ExpectPeers()
    {
        if (IsOnDemand) Mesh.Tell(new MeshProtocol.ListStored(WithHidden: false));
    }

    public void Warn(string message) => Log.Warning("{0}", message);
}
