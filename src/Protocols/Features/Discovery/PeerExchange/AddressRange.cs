namespace Hhs.Protocols.PeerExchange;

/// <summary>A range of IP addresses with a common prefix (a CIDR block), such as a network that this machine is in.</summary>
/// <param name="One">Any address in the range: 4 bytes for IPv4, or 16 for IPv6.</param>
/// <param name="SharedBits">The length of the prefix, in bits.</param>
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
