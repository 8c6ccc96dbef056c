using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Hhs.Actors;
using Hhs.Actors.Journal;

namespace Hhs.Cluster;

/// <summary>Finds the nodes among the members of the Akka cluster for the <see cref="NodeDirectory"/>, and checks that they are compatible.</summary>
/// <remarks>
/// <para>The actor first reads the store's name. It then asks each member with Akka's <see cref="Identify"/>, which a member without Hhs answers too.
/// If the member has a node, the two exchange their <see cref="NodeCompatibility"/>. If they differ, the node that joined later stops.</para>
/// <para>Members without a known node are asked again regularly, because messages can be lost.</para>
/// </remarks>
internal sealed class NodeDirectoryActor : ReceiveActor, IWithTimers, IWithUnboundedStash
{
    /// <summary>The actor's name.</summary>
    public const string Name = "kin";

    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(Context.System);
    private readonly NodeDirectory _directory = NodeDirectory.Of(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<Address, Member> _members = [];
    private readonly Dictionary<Address, (IActorRef Actor, string Text)> _received = [];
    private readonly HashSet<Address> _reported = [];
    private readonly IJournal _journal;
    private NodeCompatibility _own = null!;

    /// <param name="journal">The store, which all nodes must share.</param>
    /// <param name="createProperties">Builds this node's properties from the store's name.</param>
    public static Props Props(IJournal journal, Func<string, NodeCompatibility> createProperties) =>
        Akka.Actor.Props.Create(() => new NodeDirectoryActor(journal, createProperties));

    public NodeDirectoryActor(IJournal journal, Func<string, NodeCompatibility> createProperties)
    {
        ActorNote.Begin(Context, "finds the other nodes, and checks that they are compatible");
        _journal = journal;
        Receive<StoreNameRead>(store =>
        {
            _own = createProperties(store.Name);
            _cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
            Context.System.EventStream.Subscribe(Self, typeof(OtherIdentity));
            Timers.StartPeriodicTimer(nameof(Retry), Retry.Instance, RetryInterval);
            Become(Running);
            Stash.UnstashAll();
        });
        Receive<Retry>(_ => ReadStoreName());
        Receive<Status.Failure>(failure =>
        {
            _log.Warning("The store's name could not be read, so other nodes are not compared yet: {0}", failure.Cause.Message);
            Timers.StartSingleTimer(nameof(Retry), Retry.Instance, RereadDelay);
        });
        // A node repeats its question, so only its first one waits here.
        Receive<string>(text => { if (_received.TryAdd(Sender.Path.Address, (ActorRefs.Nobody, text))) Stash.Stash(); });
    }

    private sealed record StoreNameRead(string Name);

    private sealed record Retry
    {
        public static readonly Retry Instance = new();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IStash Stash { get; set; } = null!;

    protected override void PreStart() => ReadStoreName();

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    private void ReadStoreName()
    {
        var journal = _journal;
        StoreThreads.RunAsync(Context.System, () => new StoreNameRead(StoreName.ReadOrCreate(journal))).PipeTo(Self);
    }

    private void Running()
    {
        Receive<ClusterEvent.MemberRemoved>(removed =>
        {
            _members.Remove(removed.Member.Address);
            _received.Remove(removed.Member.Address);
            _reported.Remove(removed.Member.Address);
            _directory.Remove(removed.Member.Address);
        });
        Receive<ClusterEvent.IMemberEvent>(change => OnMemberChanged(change.Member));
        Receive<Retry>(_ => AskAgain());
        Receive<ActorIdentity>(OnIdentity);
        Receive<string>(OnReceived);
        Receive<OtherIdentity>(other =>
        {
            // Such a node can never join. If it went on, it could form a second cluster on the same store.
            if (_cluster.SelfMember.Status == MemberStatus.Removed)
                Stop($"this node cannot run with {other.Node.WithProtocol(_cluster.SelfAddress.Protocol)}: {OtherIdentity.Reason}");
        });
        Receive<Terminated>(stopped =>
        {
            var member = stopped.ActorRef.Path.Address;
            if (!stopped.ActorRef.Equals(_received.GetValueOrDefault(member).Actor)) return;
            _received.Remove(member);
            _directory.AddMemberWithoutNode(member);
        });
    }

    private void OnMemberChanged(Member member)
    {
        if (!member.UniqueAddress.Equals(_cluster.SelfUniqueAddress))
        {
            if (!_members.ContainsKey(member.Address)) Identify(member.Address);
            _members[member.Address] = member;
        }
        // The ages are final only when the members are up, so each change calls for a new comparison.
        foreach (var address in _received.Keys) Compare(address);
    }

    private void AskAgain()
    {
        var settings = ClusterSettings.Of(Context.System);
        foreach (var member in _members.Values.Where(member => !_received.ContainsKey(member.Address)))
        {
            Identify(member.Address);
            if (member.Status == MemberStatus.Up && settings.HoldsObjects(member) && _directory.LacksNode(member) && _reported.Add(member.Address))
                _log.Warning(MissingNodeWarning, member.Address);
        }
    }

    // Akka can serialize a string as the question's id, and the answer repeats it.
    private void Identify(Address member)
    {
        var target = new RootActorPath(member) / Contact;
        Context.ActorSelection(target).Tell(new Identify(target.ToString()), Self);
    }

    private void OnIdentity(ActorIdentity identity)
    {
        var asked = ActorPath.Parse((string)identity.MessageId);
        if (!_members.ContainsKey(asked.Address) || _received.ContainsKey(asked.Address)) return;
        if (identity.Subject is { } found) found.Tell(_own.ToString(), Self);
        else _directory.AddMemberWithoutNode(asked.Address);
    }

    private void OnReceived(string text)
    {
        var member = Sender.Path.Address;
        _received[member] = (Context.Watch(Sender), text);
        if (!text.EndsWith(AnswerSuffix, StringComparison.Ordinal)) Sender.Tell(_own + AnswerSuffix, Self);
        if (_own.DifferenceFrom(text) is null) _directory.AddNode(Sender);
        else _directory.AddMemberWithoutNode(member);
        Compare(member);
    }

    private void Compare(Address address)
    {
        if (!_members.TryGetValue(address, out var member)) return;
        string text = _received[address].Text;
        if (_own.IsUnrelatedTo(text) || _own.DifferenceFrom(text) is not { } difference) return;
        if (member.IsOlderThan(_cluster.SelfMember)) Stop($"this node cannot run with {address}, a member of the cluster: {difference}");
        else _log.Error("{0} must stop, since it cannot run with this node: {1}", address, difference);
    }

    private void Stop(string why)
    {
        _log.Error("This node stops: {0}", why);
        CoordinatedShutdown.Get(Context.System).Run(new UnlikeMemberReason(why));
    }

    private const string MissingNodeWarning =
        "The member {0} runs no Hhs node, and Hhs cannot work while it is the oldest. Set hhs.cluster.role to a role that only the nodes have";
    private const string AnswerSuffix = " answer";
    private static readonly string[] Contact = ["system", NodeDirectory.ContactName];
    private static readonly TimeSpan RereadDelay = TimeSpan.FromSeconds(1), RetryInterval = TimeSpan.FromSeconds(5);
}
