using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;

namespace Hhs.Actors.Audiences;

/// <summary>Connects the allow lists of objects to a node.</summary>
internal sealed class NodeAllowLists(NodeContext node)
{
    private IActorRef _actor = ActorRefs.Nobody;

    public void Start()
    {
        var server = node.HidesCollections ? new AudiencesActor.Server(node.Identity.KeyId, node.Settings.Singletons.IsShared) : null;
        _actor = node.Actor.StartActor(AudiencesActor.Props(node.Journal, node.Mesh, server), "audiences");
        // The mesh needs the allow lists, or their source, before any object starts to sync. Otherwise a peer that is not on a list could get the object.
        if (node.HidesCollections) node.Mesh.Tell(new MeshProtocol.SetPolicySource(_actor));
        else foreach (object policy in AudiencesActor.InitialPolicies(node.Journal, node.Log)) node.Mesh.Tell(policy);
    }

    public void OnObjectsStarted() => _actor.Tell(new AudiencesActor.Follow(node.Objects));

    public void Reload() => _actor.Tell(SharedSettings.Reload.Instance);

    public bool TryHandle(object message)
    {
        if (message is not (AudiencesActor.Set or AudiencesActor.Get or SharedSettings.ReloadAllowList)) return false;
        _actor.Forward(message);
        return true;
    }
}
