using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>A group in its object. <see cref="RunningGroup"/> does the work. If the group's first entry is invalid, all requests are refused.</summary>
internal sealed class GroupMachine : IGroupMachine
{
    private readonly IGroupHost _host;
    private readonly RunningGroup? _group;
    private readonly Reject _invalid;

    /// <param name="host">The group's object.</param>
    /// <param name="shown">The states that an earlier machine has shown to subscribers who now resume, or null.</param>
    public GroupMachine(IGroupHost host, ShownStates? shown = null)
    {
        _host = host;
        _group = RunningGroup.TryOpen(host, shown, out _invalid);
        Context?.View.FindOwnVerdict = Context.Replica.Parts.Dropper.Verdicts.Find;
        Context?.View.Marks = new(Context.Replica.Parts.Logs.Diary);
        Context?.View.Submissions = new(Context.Replica.Parts.Logs.Diary);
    }

    /// <summary>The parts of the group, for the checks of a simulation. Null if the group is invalid.</summary>
    public GroupContext? Context => _group?.Context;

    public bool MustStayLoaded => _group?.MustStayLoaded == true;

    public ObjectProtocol.Status Status => _group?.Statuses.Status ?? new(_host.Create.Hash, GroupType.Id, Entries: 1, Position.Of([_host.Create.Hash]));

    public SyncProgress Progress => _group?.Statuses.ProgressWith(null) ?? default;

    /// <summary>Returns the handlers of all requests that are not about items or the status.</summary>
    public static IEnumerable<IGroupRequests> CreateHandlers(GroupContext context) =>
    [
        new DeviceRequests(context),
        new AttachmentRequests(context),
        new FeedRequests(context),
        new PresenceRequests(context),
        new PushRequests(context),
        new QuotaRequests(context),
        new TakeoverRequests(context),
        new UpgradeRequests(context),
        new WaitRequests(context),
        new MemberCommands(context),
        new MemberQueries(context),
        new InapplicableRequests(context),
    ];

    public bool TrySubmit(object message, object caller)
    {
        object request = message is ObjectProtocol.Awaited awaited ? awaited.Question : message;
        if (_group is not null) return _group.TrySubmit(request, caller);
        if (request is not (ObjectProtocol.Apply or ObjectProtocol.ApplyAll or ObjectProtocol.Ask or ObjectProtocol.Subscribe)) return false;
        _host.Do(new ObjectEffect.Answer(caller, new ObjectProtocol.Refused(_invalid)));
        return true;
    }

    public void RemoveCaller(object caller) => _group?.RemoveCaller(caller);

    public void PeerJoined(PeerId peer, KeyId key) => _group?.SetPeer(peer, key);

    public void PeerLeft(PeerId peer) => _group?.SetPeer(peer, null);

    public void Receive(PeerId peer, ReadOnlyMemory<byte> message) => _group?.Receive(peer, message);

    public void TimerFired() => _group?.TimerFired();

    public void End(Reject why, Reject forSubscribers) => _group?.End(why, forSubscribers);
}
