using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Actors.Relay;

/// <summary>Makes a node a relay if its settings say so.</summary>
internal sealed class NodeRelay(NodeContext node)
{
    /// <summary>The node's <see cref="RelayDeskActor"/>, or <see cref="ActorRefs.Nobody"/> if the node is not a relay.</summary>
    public IActorRef Actor { get; private set; } = ActorRefs.Nobody;

    /// <summary>The node's groups. The relay marks those that have reached a quota.</summary>
    public NodeGroups Groups { get; } = new();

    public void Start(IActorRef discovery)
    {
        var settings = node.Settings;
        if (!settings.Relay.Enabled) return;
        var journal = OutageTolerantJournal.Of(node.Journal);
        if (!settings.Relay.MembersOnly) AdmittedObjects.NoteOpenRelay(journal);
        else if (settings.Singletons.IsShared) throw new ConfigurationException("hhs.relay.members-only: a cluster cannot do this. Run a single relay");
        var hosted = RelayRecord.Load(journal);
        var setup = new RelaySetup(
            journal, node.JournalActor, node.Mesh, discovery, settings.Relay, settings.Objects.FetchTimeout, settings.Clock, hosted, settings.Singletons)
        {
            Groups = Groups,
        };
        foreach (var record in hosted)
        {
            if (RelayActor.PolicyOf(record.Id, journal, settings.Relay) is { } policy) node.Mesh.Tell(policy);
            discovery.Tell(new DiscoveryActor.SetMode(record.Id, setup.Apply(record.Id, RelayActor.ModeOf(record, settings.Relay))));
        }
        Actor = node.Actor.StartActor(RelayDeskActor.Props(setup), "relay");
        node.Mesh.Tell(new MeshProtocol.SetRelay(new(Actor, RelayActor.Allowed(settings.Relay), setup.Stopped)));
    }

    public void OnObjectsStarted() => Actor.Tell(new RelayProtocol.Begin(node.Objects));

    public bool TryHandle(object message)
    {
        if (message is not (RelayProtocol.Drop or RelayProtocol.GetHosted or AdmissionProtocol.Request)) return false;
        if (!Actor.IsNobody()) Actor.Forward(message);
        else if (message is RelayProtocol.GetHosted) node.Actor.Sender.Tell(new RelayProtocol.Hosted([]));
        return true;
    }
}
