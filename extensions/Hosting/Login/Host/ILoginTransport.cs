using Hhs.Actors;
using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>A sync message that a frame carries.</summary>
internal readonly record struct FrameMessage(string Topic, ReadOnlyMemory<byte> Bytes);

/// <summary>The connection and the sync session below a <see cref="LoginSocket"/>: a WebSocket, or a wire of the simulator.</summary>
internal interface ILoginTransport
{
    RequestTarget Target { get; }

    /// <summary>Sends a login message. Returns false if that fails or times out.</summary>
    Task<bool> TrySendAsync(LoginMessage message);

    /// <summary>Replaces the ids of the objects that the device may sync. It must not block.</summary>
    void Allow(AllowList list);

    /// <summary>Lets the device leave a number of topics without a penalty.</summary>
    void ExpectLeaves(int count);

    void Close(string why);
}
