using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Holds answers, notifications and messages back until all earlier changes are durable. So nobody sees a state that a crash could lose.</summary>
/// <remarks>The replica runs ahead of the disk meanwhile, and the changes of many steps share the next commit.</remarks>
internal sealed class CommitGate(IGroupHost host)
{
    private List<Output> _held = [], _committing = [];
    private bool _isCommitting;

    /// <summary>True if the store has all changes.</summary>
    public bool IsIdle => !_isCommitting && !host.Store.HasChanges;

    public void Emit(ObjectEffect effect) => _held.Add(new(effect, default, null));

    public void Send(PeerId peer, byte[] message) => _held.Add(new(null, peer, message));

    /// <summary>Drops the messages for a connection that has ended or begun again.</summary>
    public void Forget(PeerId peer)
    {
        foreach (var outputs in new[] { _held, _committing }) outputs.RemoveAll(output => output.Message is not null && output.Peer == peer);
    }

    /// <summary>Commits the changes so far, and then lets the outputs go. Call it at the end of each step.</summary>
    public void Release()
    {
        if (_isCommitting) return;
        (_committing, _held) = (_held, _committing);
        _isCommitting = host.Store.HasChanges && host.WhyReadOnly is null;
        if (_isCommitting) host.Commit(OnCommitted);
        else CarryOut();
    }

    /// <summary>Refuses the requests whose answers are still held back.</summary>
    public void End(Reject why)
    {
        // With another code, a caller would take it that the write has no effect.
        var unknown = new ObjectProtocol.Refused(why with { Code = RejectCode.NotStored, Detail = $"not known to be stored: {why.Detail}" });
        foreach (var answer in _committing.Concat(_held).Select(output => output.Effect).OfType<ObjectEffect.Answer>())
            host.Do(answer.Message is ObjectProtocol.Refused ? answer : answer with { Message = unknown });
        _committing.Clear();
        _held.Clear();
    }

    private void OnCommitted()
    {
        _isCommitting = false;
        CarryOut();
        Release();
    }

    // Peers come first, because they have the highest latency.
    private void CarryOut()
    {
        foreach (var output in _committing.Where(output => output.Message is not null)) host.Send(output.Peer, output.Message);
        foreach (var output in _committing.Where(output => output.Effect is not null)) host.Do(output.Effect!);
        _committing.Clear();
    }

    private readonly record struct Output(ObjectEffect? Effect, PeerId Peer, byte[]? Message);
}
