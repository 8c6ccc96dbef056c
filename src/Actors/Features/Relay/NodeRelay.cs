using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Makes a node a relay if its settings say so.</summary>
internal sealed class NodeRelay(NodeContext node)
{
    /// <summary>The node's <see cref="RelayDeskActor"/>, or <see cref="ActorRefs.Nobody"/> if the node is not a relay.</summary>
    public IActorRef Actor { get; private set; } = ActorRefs.Nobody;

    /// <summary>The node's groups. The relay marks those that have reached a quota.</summary>
    public NodeGroups Groups { get; } = new();

    /// <summary>Sends the groups' notifications, or null if this node sends none.</summary>
    public PushSender? Push { get; private set; }

    public void Start(IActorRef discovery)
    {
        var settings = node.Settings;
        if (!settings.Relay.Enabled) return;
        if (settings.Relay.Push.Enabled) Push = CreatePushSender();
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
        node.Mesh.Tell(new MeshProtocol.SetRelay(new(Actor, RelayActor.Allowed(settings.Relay), setup.Stopped) { ServesAll = settings.Relay.ServeAll }));
    }

    public void OnObjectsStarted()
    {
        Actor.Tell(new RelayProtocol.Begin(node.Objects));
        if (Push is null) return;

        // A group may owe notifications from before the restart, and would sleep until a member comes.
        var notifying = GroupLogs.All(node.Journal).Where(logs => logs.Any(log => log.Name == IPushSender.MarkLog));
        foreach (var logs in notifying) node.Objects.Tell(new ObjectsProtocol.ToObject(logs.Key, ObjectProtocol.GetStatus.Instance), ActorRefs.Nobody);
    }

    public void OnStopped() => Push?.Dispose();

    public bool TryHandle(object message)
    {
        if (message is not (RelayProtocol.Drop or RelayProtocol.GetHosted or AdmissionProtocol.Request)) return false;
        if (!Actor.IsNobody()) Actor.Forward(message);
        else if (message is RelayProtocol.GetHosted) node.Actor.Sender.Tell(new RelayProtocol.Hosted([]));
        return true;
    }

    private PushSender CreatePushSender()
    {
        var (push, clock) = (node.Settings.Relay.Push, node.Settings.Clock);
        var tokens = new VapidTokens(node.Identity, VapidTokens.SubjectOf(push.Contact, node.Settings.Announce), clock);
        return new(push, tokens, PushSender.CreateHandler(), clock, node.Warn);
    }
}
