using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Passes peers' messages to the sync in their order. In a browser, it first has their signatures verified in one batch.</summary>
/// <param name="sync">The group's sync.</param>
/// <param name="host">The group's object.</param>
/// <param name="resume">Calls <see cref="Deliver"/>, and advances the replica.</param>
internal sealed class MessageInbox(GroupSync sync, IGroupHost host, Action resume)
{
    private readonly List<(PeerId Peer, GroupMessage Message, int Length, Task? Verifying)> _waiting = [];

    public bool IsEmpty => _waiting.Count == 0;

    /// <summary>Returns the parsed message, or null if it is ignored.</summary>
    public GroupMessage? Add(PeerId peer, ReadOnlyMemory<byte> bytes)
    {
        var message = sync.Parse(peer, bytes.ToArray());
        if (message is not null) _waiting.Add((peer, message, bytes.Length, VerifyAhead(peer, message)));
        return message;
    }

    public void Forget(PeerId peer) => _waiting.RemoveAll(waiting => waiting.Peer == peer);

    /// <summary>Delivers the messages that are ready. If too many wait, the managed code verifies them, which slows their sender down.</summary>
    public void Deliver()
    {
        while (_waiting is [var next, ..] && (next.Verifying?.IsCompleted != false || _waiting.Count > WaitingMax))
        {
            _waiting.RemoveAt(0);
            sync.Receive(next.Peer, next.Message, next.Length);
        }
    }

    private Task? VerifyAhead(PeerId peer, GroupMessage message)
    {
        if (BatchCrypto.Installed is not { } crypto || !sync.IsExpected(peer)) return null;
        List<SignatureCheck> checks = [.. message.SignedEntries.SelectMany(entry => entry.Signatures)];
        if (checks.Count < SignaturesMin) return null;
        var verifying = crypto.VerifyAsync(checks);
        host.Do(new ObjectEffect.Await(verifying, resume));
        return verifying;
    }

    private const int SignaturesMin = 2, WaitingMax = 64;
}
