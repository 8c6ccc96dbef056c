using Hhs.Model.Identity;
using Hhs.Protocols;

namespace Hhs.Groups.Tests;

/// <summary>A connection to a node whose other end is the test, as a modified client could be.</summary>
internal sealed class RawConnection(PeerId id, TestNode node, KeyId key)
{
    public TestNode Node => node;

    /// <summary>The key that the test's end has proved.</summary>
    public KeyId Key => key;

    /// <summary>The node's messages that the test has not taken yet.</summary>
    public Queue<GroupMessage> Received { get; } = [];

    public event Action<GroupMessage>? Receiving;

    public void Send(byte[] message) => node.Receive(id, message);

    public void Close()
    {
        node.Replica.Sync.Leave(id);
        node.Advance();
    }

    public void OnMessage(byte[] bytes)
    {
        var message = MessageCodec.TryRead(node.Replica.Id, bytes, out var why) ?? throw new InvalidOperationException(why.Detail);
        Receiving?.Invoke(message);
        Received.Enqueue(message);
    }
}
