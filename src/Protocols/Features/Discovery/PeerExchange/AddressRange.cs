namespace Hhs.Protocols.PeerExchange;

/// <summary>Range of IP addresses: those that begin with the same bits, such as a network that this machine is in.</summary>
/// <param name="One">One of them: 4 bytes, or 16 for IPv6.</param>
/// <param name="SharedBits">How many bits are the same in all.</param>
internal readonly record struct AddressRange(ReadOnlyMemory<byte> One, int SharedBits)
{
    public bool Has(ReadOnlySpan<byte> address)
    {
        var one = One.Span;
        if (address.Length != one.Length) return false;
        int whole = SharedBits / 8, rest = SharedBits % 8;
        return address[..whole].SequenceEqual(one[..whole]) && (rest == 0 || (address[whole] ^ one[whole]) >> (8 - rest) == 0);
    }
}
