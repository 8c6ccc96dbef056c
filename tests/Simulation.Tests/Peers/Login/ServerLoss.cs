using Hhs.Login;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>The messages that a faulty server loses, while its sockets stay open and answer pings.</summary>
internal sealed class ServerLoss
{
    public Func<LoginMessage, bool> Login { get; init; } = _ => false;

    /// <summary>Takes the topic and the bytes of an outgoing sync message.</summary>
    public Func<string, ReadOnlyMemory<byte>, bool> Sent { get; init; } = (_, _) => false;

    /// <summary>Takes the topic of an incoming sync message.</summary>
    public Func<string, bool> Received { get; init; } = _ => false;
}
