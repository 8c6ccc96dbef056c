using System.Text;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>A group that is a set of texts. Each peer stores a new text, and then passes it on. It is for tests of the drivers.</summary>
internal sealed class NoteMachine : IGroupMachine
{
    private readonly IGroupHost _host;
    private readonly List<string> _stored;
    private readonly List<(string Text, object? Caller)> _waiting = [];
    private readonly Dictionary<PeerId, KeyId> _peers = [];
    private volatile bool _isFull, _hasEnded, _hasChosenPeer;
    private string[] _notes;
    private bool _isCommitting;

    public NoteMachine(IGroupHost host)
    {
        _host = host;
        _stored = [.. Enumerable.Range(0, host.Store.CountOf(Log)).Select(position => Encoding.UTF8.GetString(host.Store.Read(Log, position).Span))];
        (_notes, _isFull) = ([.. _stored], host.IsFull);
    }

    /// <summary>Adds a text. <see cref="Clear"/> replaces all earlier ones, and <see cref="Fail"/> makes the machine throw.</summary>
    public sealed record Add(string Text) : IObjectCommand
    {
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) => throw new NotSupportedException();
    }

    // Any thread may read the next four.
    public string[] Notes => Volatile.Read(ref _notes);

    public bool IsFull => _isFull;

    public bool HasEnded => _hasEnded;

    public bool HasChosenPeer => _hasChosenPeer;

    public bool MustStayLoaded => false;

    public ObjectProtocol.Status Status => new(_host.Create.Hash, TypeId, _stored.Count, Position.Empty);

    public SyncProgress Progress => new(_peers.Count, 0, 0, 0, IsUnderWay: false) { Untaken = Untaken };

    public bool TrySubmit(object message, object caller)
    {
        switch (message is ObjectProtocol.Awaited awaited ? awaited.Question : message)
        {
            case ObjectProtocol.Apply(Add(Fail)): throw new InvalidOperationException("the group has a bug");
            case ObjectProtocol.Apply(Add(var text)): Queue(text, caller); break;
            case ObjectProtocol.Open or ObjectProtocol.GetStatus: _host.Do(new ObjectEffect.Answer(caller, Status)); break;
            case ObjectProtocol.GetProgress: _host.Do(new ObjectEffect.Answer(caller, Progress)); break;
            default: return false;
        }
        return true;
    }

    public void PeerJoined(PeerId peer, KeyId key)
    {
        _peers[peer] = key;
        _hasChosenPeer |= _host.Setup.IsChosenPeer(key);
        foreach (string text in _stored) _host.Send(peer, Encoding.UTF8.GetBytes(text));
    }

    public void Receive(PeerId peer, ReadOnlyMemory<byte> message)
    {
        if (!_peers.ContainsKey(peer)) throw new InvalidOperationException("a message has come before its peer");
        string text = Encoding.UTF8.GetString(message.Span);
        if (!_stored.Contains(text) && !_waiting.Exists(waiting => waiting.Text == text)) Queue(text, caller: null);
    }

    public void PeerLeft(PeerId peer) => _peers.Remove(peer);

    public void RemoveCaller(object caller) { }

    public void TimerFired() => _isFull = _host.IsFull;

    public void End(Reject why, Reject forSubscribers)
    {
        foreach (var (_, caller) in _waiting) if (caller is not null) _host.Do(new ObjectEffect.Answer(caller, new ObjectProtocol.Refused(why)));
        _hasEnded = true;
    }

    private void Queue(string text, object? caller)
    {
        _waiting.Add((text, caller));
        if (!_isCommitting) CommitNext();
    }

    private void CommitNext()
    {
        var (text, caller) = _waiting[0];
        if (text == Clear) _host.Store.Drop(Log);
        _host.Store.Append(Log, Encoding.UTF8.GetBytes(text));
        _host.Store.Append("lengths", BitConverter.GetBytes(text.Length));
        _isCommitting = true;
        _host.Commit(() =>
        {
            _waiting.RemoveAt(0);
            if (text == Clear) _stored.Clear();
            _stored.Add(text);
            Volatile.Write(ref _notes, [.. _stored]);
            if (caller is not null) _host.Do(new ObjectEffect.Answer(caller, new ObjectProtocol.Applied(_host.Create.Hash)));
            foreach (var peer in _peers.Keys) _host.Send(peer, Encoding.UTF8.GetBytes(text));
            _isCommitting = false;
            if (_waiting.Count > 0) CommitNext();
        });
    }

    public const string TypeId = "notes", Clear = "clear", Fail = "fail";
    public const int Untaken = 42;
    private const string Log = "notes";
}
