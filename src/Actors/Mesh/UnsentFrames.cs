using Akka.Actor;

namespace Hhs.Actors.Mesh;

/// <summary>Queue of a session's unsent frames, which records the channel that each frame belongs to.</summary>
internal sealed class UnsentFrames
{
    private readonly Queue<(int FrameBytes, int MessageBytes, IActorRef? Channel)> _frames = new();
    private int _sentBytesOfFirstFrame;

    public void Add(int frameBytes, int messageBytes, IActorRef? channel) => _frames.Enqueue((frameBytes, messageBytes, channel));

    /// <summary>Records that more bytes were sent. Returns, for each channel, the number of message bytes in the frames that are now complete.</summary>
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
