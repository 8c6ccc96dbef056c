using Akka.Actor;
using Hhs.Actors.Audiences;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;

namespace Hhs.Actors;

/// <summary>
/// Keeps an object's allow list (the peers that may sync it) in step with a permissions object, which records who holds which permission.
/// The list consists of the holders of one given permission and the creators of the permissions object.
/// </summary>
internal sealed class HoldersActor : HandlerActor, IWithTimers
{
    private readonly ContentHash _topic;
    private readonly Audience.Holders _holders;
    private readonly IActorRef _mesh, _objects;
    private bool _isQuerying, _grewMeanwhile;

    public static Props Props(ContentHash topic, Audience.Holders holders, IActorRef mesh, IActorRef objects) =>
        Akka.Actor.Props.Create(() => new HoldersActor(topic, holders, mesh, objects));

    public HoldersActor(ContentHash topic, Audience.Holders holders, IActorRef mesh, IActorRef objects)
    {
        ActorNote.Begin(Context, "offers an object to the holders of a permission");
        (_topic, _holders, _mesh, _objects) = (topic, holders, mesh, objects);
        Receive<FollowTick>(_ => FollowCapabilities());
        Receive<ObjectProtocol.FollowLost>(_ => Timers.StartSingleTimer(nameof(FollowTick), FollowTick.Instance, FollowAgainAfter));
        Receive<ObjectProtocol.Grew>(_ => Ask());
        Receive<ObjectProtocol.Answered>(answer => OnAnswer(answer.Value as CapabilityContents));
        // The queried object is unreadable or is not a permissions object, so the allow list becomes empty.
        Receive<ObjectProtocol.Refused>(_ => OnAnswer(null));
    }

    private sealed record FollowTick
    {
        public static readonly FollowTick Instance = new();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => FollowCapabilities();

    private void FollowCapabilities()
    {
        _isQuerying = false;   // Stop waiting for an earlier query. If it went to a cluster node that has failed, its reply will never arrive.
        _objects.Tell(new ObjectsProtocol.Follow(_holders.CapabilityObject));
        // Subscribe to the permissions object again periodically, in case it was missing and has arrived since. A repeated subscription is harmless.
        Timers.StartSingleTimer(nameof(FollowTick), FollowTick.Instance, FollowEvery);
    }

    private void Ask()
    {
        _grewMeanwhile = _isQuerying;
        if (_isQuerying) return;
        _isQuerying = true;
        _objects.Tell(new ObjectsProtocol.ToObject(_holders.CapabilityObject, new ObjectProtocol.Ask(new CapabilityMessages.Contents())));
    }

    private void OnAnswer(CapabilityContents? contents)
    {
        _isQuerying = false;
        _mesh.Tell(new MeshProtocol.SetPolicy(_topic, contents is null ? TopicPolicy.Nobody : new([.. AllowedKeys(contents)])));
        if (_grewMeanwhile) Ask();
    }

    private IEnumerable<KeyId> AllowedKeys(CapabilityContents contents)
    {
        var holders = contents.Capabilities.FirstOrDefault(c => c.CapName == _holders.Capability)?.Holders ?? [];
        foreach (string holder in contents.Creators.Concat(holders)) if (KeyId.TryParse(holder, out var key)) yield return key;
    }

    private static readonly TimeSpan FollowAgainAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FollowEvery = TimeSpan.FromMinutes(1);
}
