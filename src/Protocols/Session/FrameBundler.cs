namespace Hhs.Protocols;

/// <summary>Collects the outgoing frames of a session that are ready at the same moment, so that they are encrypted and sent as one.</summary>
/// <remarks>Each array ends with <see cref="SecureChannel.Overhead"/> spare bytes. Source: docs/protocol/topics.md#bundles.</remarks>
internal sealed class FrameBundler
{
    private readonly List<ReadOnlyMemory<byte>> _frames = [];
    private List<(int MessageBytes, object From)> _senders = [];
    private byte[]? _first;
    private int _bytes;

    public bool IsEmpty => _frames.Count == 0;

    /// <summary>Returns whether a frame fits into the bundle. Any frame fits into an empty one.</summary>
    public bool HasRoomFor(byte[] frame) => IsEmpty || (_frames.Count < MuxFrame.Bundle.CountMax && _bytes + frame.Length <= BytesMax);

    public void Add(byte[] frame, int messageBytes, object? from)
    {
        _first ??= frame;
        _frames.Add(frame.AsMemory(..^SecureChannel.Overhead));
        _bytes += frame.Length;
        if (from is not null) _senders.Add((messageBytes, from));
    }

    /// <summary>Removes the frames, and returns them as one frame with its senders. A single frame is returned as it is.</summary>
    public (byte[] Frame, IReadOnlyList<(int MessageBytes, object From)> Senders) Take()
    {
        var taken = (_frames.Count == 1 ? _first! : MuxCodec.WriteBundle(_frames, SecureChannel.Overhead), _senders);
        _frames.Clear();
        (_senders, _first, _bytes) = ([], null, 0);
        return taken;
    }

    private const int BytesMax = 256 << 10;
}
