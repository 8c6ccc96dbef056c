using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Telemetry;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Actors.Audiences;

/// <summary>Keeps an object's allow list equal to the holders of one permission, plus the creators of the permissions object.</summary>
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
        Receive<ObjectProtocol.Refused>(_ => OnAnswer(null));   // The object is not a permissions object, or cannot be read. No peer is allowed.
    }

    private sealed record FollowTick
    {
        public static readonly FollowTick Instance = new();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => FollowCapabilities();

    private void FollowCapabilities()
    {
        _isQuerying = false;   // A pending query may have been lost with a cluster node, and its reply would never arrive.
        _objects.Tell(new ObjectsProtocol.Follow(_holders.CapabilityObject));
        // Repeat the request periodically. That is harmless, and the permissions object may have arrived since.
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
