using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>Waits for a change of members as the API does: it polls the ticket, and repeats the command if the group has forgotten that.</summary>
internal sealed class MemberCall(Club club, ClubPeer device, string name, IObjectCommand command, Action? then = null)
{
    private ContentHash? _ticket;
    private string? _awaited;

    public ClubPeer Device => device;

    /// <summary>Gets the reason if the call is refused.</summary>
    public Action<string>? OnRefused { get; init; }

    public void Start()
    {
        club.Calls.Add(this);
        Poll();
    }

    public override string ToString() => $"'{name}' on {device.Name}, which waits for {_awaited ?? "the group"}";

    private void Poll()
    {
        if (!club.Calls.Contains(this)) return;
        club.World.World.After(Interval, Poll);
        var response = _ticket is { } ticket ? device.Request(new ObjectProtocol.Ask(new GroupMessages.GetOutcome(ticket))) : device.Apply(command);
        switch (response.IsCompleted ? response.Result : null)
        {
            case ObjectProtocol.Applied applied: _ticket = applied.Entry; break;
            case ObjectProtocol.Answered(GroupMessages.Outcome { Seal: not null }): End(null); break;
            case ObjectProtocol.Answered(GroupMessages.Outcome { Awaited: { } awaited }): _awaited = awaited; break;
            case ObjectProtocol.Answered(Model.Reject why): End(why.Detail); break;
            case ObjectProtocol.Refused { Why: { Code: not Model.RejectCode.NotStored } why }: End(why.Detail); break;
            default: _ticket = null; break;
        }
    }

    private void End(string? error)
    {
        club.Calls.Remove(this);
        club.Trace($"{device.Name}: {name}: {error ?? "done"}");
        club.Counters.Add(error is null ? name : $"{name}, refused");
        if (error is null) then?.Invoke();
        else OnRefused?.Invoke(error);
    }

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(0.5);
}
