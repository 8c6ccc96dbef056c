using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Telemetry;

namespace Hhs.Cluster.Placement;

/// <summary>
/// Checks that the nodes of a cluster are compatible.
/// If two nodes differ in identity, store, shard count or message version, the node that joined later stops.
/// </summary>
/// <remarks>
/// A store is identified by a random name that is saved in it. The actor first reads that name, or assigns one.
/// It then sends its <see cref="NodeCompatibility"/> to each cluster member that it sees, and once more in reply to that member's first message.
/// </remarks>
internal sealed class NodeCompatibilityActor : ReceiveActor, IWithTimers
{
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<Address, string> _received = [];
    private readonly Dictionary<Address, Member> _members = [];
    private readonly IJournal _journal;
    private readonly Func<string, NodeCompatibility> _createProperties;
    private NodeCompatibility? _own;

    /// <param name="journal">The store, which all nodes must share.</param>
    /// <param name="createProperties">Builds this node's properties from the store's name.</param>
    public static Props Props(IJournal journal, Func<string, NodeCompatibility> createProperties) =>
        Akka.Actor.Props.Create(() => new NodeCompatibilityActor(journal, createProperties));

    public NodeCompatibilityActor(IJournal journal, Func<string, NodeCompatibility> createProperties)
    {
        ActorNote.Begin(Context, "sees to it that only nodes of a kind run together");
        (_journal, _createProperties) = (journal, createProperties);
        Receive<StoreNameRead>(OnStore);
        Receive<ReadStore>(_ => ReadStoreName());
        Receive<Status.Failure>(failure =>
        {
            _log.Warning("The store's name could not be read, so other nodes are not compared yet: {0}", failure.Cause.Message);
            Timers.StartSingleTimer(nameof(ReadStore), ReadStore.Instance, RereadDelay);
        });
        Receive<string>(OnReceived);
        Receive<ClusterEvent.MemberRemoved>(removed =>
        {
            _members.Remove(removed.Member.Address);
            _received.Remove(removed.Member.Address);
        });
        Receive<ClusterEvent.IMemberEvent>(change =>
        {
            if (change.Member.UniqueAddress.Equals(_cluster.SelfUniqueAddress)) return;
            bool isNew = !_members.ContainsKey(change.Member.Address);
            _members[change.Member.Address] = change.Member;
            if (isNew) SendProperties(change.Member.Address);
            Compare(change.Member.Address);
        });
    }

    private sealed record StoreNameRead(string Name, bool IsNew);

    private sealed record ReadStore
    {
        public static readonly ReadStore Instance = new();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => ReadStoreName();

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    private void ReadStoreName()
    {
        var journal = _journal;
        StoreThreads.RunAsync(Context.System, () =>
        {
            if (journal.TryGetSetting(StoreKeys.ClusterStore, out var name)) return new StoreNameRead(Convert.ToHexString(name.Span), IsNew: false);
            byte[] newName = System.Security.Cryptography.RandomNumberGenerator.GetBytes(16);
            if (journal.Persistent is { } shared) shared.TryReplaceSetting(StoreKeys.ClusterStore, before: null, newName);
            else journal.PutSetting(StoreKeys.ClusterStore, newName);
            return new StoreNameRead(Convert.ToHexString(newName), IsNew: true);
        }).PipeTo(Self);
    }

    private void OnStore(StoreNameRead store)
    {
        if (store.IsNew)
        {
            // Another node may have named the store first, so read the name again.
            // The delay is for an app's own store, which cannot write conditionally. There the last write wins.
            Timers.StartSingleTimer(nameof(ReadStore), ReadStore.Instance, RereadDelay);
            return;
        }
        _own = _createProperties(store.Name);
        _cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
        foreach (var address in _received.Keys.ToArray()) SendProperties(address);
    }

    private void OnReceived(string text)
    {
        var from = Sender.Path.Address;
        bool first = _received.TryAdd(from, text);
        _received[from] = text;
        if (_own is null) return;
        if (first) SendProperties(from);
        Compare(from);
    }

    private void SendProperties(Address address) => Context.ActorSelection(new RootActorPath(address) / Self.Path.Elements).Tell(_own!.ToString(), Self);

    private void Compare(Address address)
    {
        if (!_received.TryGetValue(address, out string? text) || !_members.TryGetValue(address, out var member)
            || _own!.DifferenceFrom(text) is not { } difference)
            return;
        if (member.IsOlderThan(_cluster.SelfMember)) Stop($"this node cannot run with {address}, a member of the cluster: {difference}");
        else _log.Error("{0} must stop, since it cannot run with this node: {1}", address, difference);
    }

    private void Stop(string why)
    {
        _log.Error("This node stops: {0}", why);
        CoordinatedShutdown.Get(Context.System).Run(new UnlikeMemberReason(why));
    }

    private static readonly TimeSpan RereadDelay = TimeSpan.FromSeconds(1);
}

/// <summary>Shutdown reason of a node that is incompatible with an older member of the cluster.</summary>
[EditorBrowsable(Never)] public sealed class UnlikeMemberReason(string text) : CoordinatedShutdown.Reason
{
    /// <summary>A description that names the other member, the property that differs, and both values.</summary>
    public string Text => text;

    /// <inheritdoc/>
    public override int ExitCode => 1;
}
