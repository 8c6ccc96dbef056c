using Akka.Actor;

namespace Hhs.Actors;

/// <summary>
/// Queue of a session's unsent frames.
/// For each frame it records the actor that sent the message, so that this actor can be notified when the frame has gone out.
/// </summary>
internal sealed class UnsentFrames
{
    private readonly Queue<(int FrameBytes, int MessageBytes, IActorRef? Channel)> _frames = new();
    private int _sentBytesOfFirstFrame;

    public void Add(int frameBytes, int messageBytes, IActorRef? channel) => _frames.Enqueue((frameBytes, messageBytes, channel));

    /// <summary>
    /// Records that the connection has sent more bytes, and removes the frames that are now completely sent.
    /// Returns the size of the messages in those frames, summed up for each actor that sent them.
    /// </summary>
    public IReadOnlyDictionary<IActorRef, int> MarkSent(int bytes)
    {
        _sentBytesOfFirstFrame += bytes;
        var drained = new Dictionary<IActorRef, int>();
        while (_frames.TryPeek(out var first) && first.FrameBytes <= _sentBytesOfFirstFrame)
        {
            _frames.Dequeue();
            _sentBytesOfFirstFrame -= first.FrameBytes;
            if (first.Channel is { } channel) drained[channel] = drained.GetValueOrDefault(channel) + first.MessageBytes;
        }
        return drained;
    }
}
