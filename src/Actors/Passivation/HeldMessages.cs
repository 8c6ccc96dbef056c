using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>Buffers the messages that peers send to objects which are waiting to be activated, in order and within size limits.</summary>
/// <param name="bytesMax">The limit in bytes for all peers together. One peer may use a quarter of it.</param>
internal sealed class HeldMessages(int bytesMax)
{
    private readonly Dictionary<ContentHash, Dictionary<PeerId, List<Message>>> _held = [];
    private readonly Dictionary<PeerId, int> _bytesOf = [];
    private int _bytes;

    private readonly record struct Message(ReadOnlyMemory<byte> Bytes, bool IsFrontier);

    /// <summary>Returns true if the peer is waiting for the object to be activated.</summary>
    public bool Has(ContentHash id, PeerId peer) => _held.TryGetValue(id, out var peers) && peers.ContainsKey(peer);

    /// <summary>Returns the peers that are waiting for the object to be activated.</summary>
    public IReadOnlyCollection<PeerId> PeersOf(ContentHash id) => _held.TryGetValue(id, out var peers) ? peers.Keys : [];

    /// <summary>Records that the peer is waiting for the object to be activated, without buffering a message.</summary>
    public void AddWaiter(ContentHash id, PeerId peer) => ListOf(id, peer);

    /// <summary>
    /// Buffers a message, or returns false if a size limit is reached.
    /// A message that only announces the peer's frontier replaces the buffered earlier announcement of that peer.
    /// </summary>
    public bool TryAdd(ContentHash id, PeerId peer, ReadOnlyMemory<byte> bytes, bool isFrontier)
    {
        int size = bytes.Length + OverheadBytes;
        if (_bytes + size > bytesMax || _bytesOf.GetValueOrDefault(peer) + size > bytesMax / 4) return false;
        var list = ListOf(id, peer);
        if (isFrontier && list.FindIndex(m => m.IsFrontier) is >= 0 and var old)
        {
            AddBytes(peer, -(list[old].Bytes.Length + OverheadBytes));
            list.RemoveAt(old);
        }
        list.Add(new(bytes.ToArray(), isFrontier));   // Copy the bytes, because they may be a slice of a large buffer.
        AddBytes(peer, size);
        return true;
    }

    /// <summary>Removes and returns the peer's buffered messages, in order.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Take(ContentHash id, PeerId peer)
    {
        if (!_held.TryGetValue(id, out var peers) || !peers.Remove(peer, out var list)) return [];
        if (peers.Count == 0) _held.Remove(id);
        AddBytes(peer, -list.Sum(m => m.Bytes.Length + OverheadBytes));
        return [.. list.Select(m => m.Bytes)];
    }

    private List<Message> ListOf(ContentHash id, PeerId peer)
    {
        if (!_held.TryGetValue(id, out var peers)) _held.Add(id, peers = []);
        if (!peers.TryGetValue(peer, out var list)) peers.Add(peer, list = []);
        return list;
    }

    private void AddBytes(PeerId peer, int bytes)
    {
        _bytes += bytes;
        int total = _bytesOf.GetValueOrDefault(peer) + bytes;
        if (total == 0) _bytesOf.Remove(peer);
        else _bytesOf[peer] = total;
    }

    private const int OverheadBytes = 128;
}
