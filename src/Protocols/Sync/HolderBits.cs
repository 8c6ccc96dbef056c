using System.Numerics;

namespace Hhs.Protocols;

/// <summary>Assigns a bit to each peer, so that the set of peers that have an entry fits into one <c>ulong</c>.</summary>
/// <remarks>There are 64 bits. A further peer is not asked for entries until a bit is free.</remarks>
internal sealed class HolderBits
{
    private readonly Dictionary<PeerId, ulong> _bits = [];
    private ulong _usedBits;

    /// <summary>Returns the peer's bit, assigning one if necessary. Returns 0 if all bits are in use.</summary>
    public ulong GetOrAssign(PeerId peer)
    {
        if (_bits.TryGetValue(peer, out ulong bit)) return bit;
        if (_usedBits == ulong.MaxValue) return 0;
        bit = 1UL << BitOperations.TrailingZeroCount(~_usedBits);
        _usedBits |= bit;
        _bits.Add(peer, bit);
        return bit;
    }

    /// <summary>Releases all bits. No mask may be in use.</summary>
    public void Clear()
    {
        _bits.Clear();
        _usedBits = 0;
    }

    /// <summary>Releases the peer's bit and returns it, or 0 if the peer had none. The caller must clear the bit in all masks.</summary>
    public ulong Free(PeerId peer)
    {
        _bits.Remove(peer, out ulong bit);
        _usedBits &= ~bit;
        return bit;
    }
}
