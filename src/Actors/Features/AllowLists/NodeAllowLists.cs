using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Connects the allow lists of objects to a node.</summary>
internal sealed class NodeAllowLists(NodeContext node)
{
    private IActorRef _actor = ActorRefs.Nobody;

    public void Start()
    {
        var server = node.HidesCollections ? new AllowListsActor.Server(node.Identity.KeyId, node.Settings.Singletons.IsShared) : null;
        var unshared = UnsharedObjects.In(node.Journal);
        _actor = node.Actor.StartActor(AllowListsActor.Props(node.Journal, node.Mesh, server, unshared), "audiences");
        node.Mesh.Tell(new MeshProtocol.SetUnshared([.. unshared.Select(id => (id, true))]));
        // An app's server reads the mark of a topic together with its allow list.
        bool hasOtherWriters = node.Settings.Singletons.IsShared || node.Settings.Journal.IsShared;
        node.Mesh.Tell(new MeshProtocol.SetSharingSource(_actor, IsAskedOnOpen: hasOtherWriters && server is null));
        // The mesh needs the allow lists, or their source, before any object starts to sync. Otherwise a peer that is not on a list could get the object.
        if (node.HidesCollections) node.Mesh.Tell(new MeshProtocol.SetPolicySource(_actor));
        else foreach (object policy in AllowListsActor.InitialPolicies(node.Journal, node.Log)) node.Mesh.Tell(policy);
    }

    public void OnObjectsStarted() => _actor.Tell(new AllowListsActor.Follow(node.Objects));

    public void Reload() => _actor.Tell(SharedSettings.Reload.Instance);

    public bool TryHandle(object message)
    {
        if (message is not (AllowListsActor.Set or AllowListsActor.SetShared or AllowListsActor.Get or SharedSettings.ReloadAllowList)) return false;
        _actor.Forward(message);
        return true;
    }
}
