namespace Hhs.Protocols;

/// <summary>A range of IP addresses with a common prefix (a CIDR block), such as a network that this machine is in.</summary>
/// <param name="Address">Any address in the range: 4 bytes for IPv4, or 16 for IPv6.</param>
/// <param name="PrefixLength">The length of the prefix, in bits.</param>
internal readonly record struct AddressRange(ReadOnlyMemory<byte> Address, int PrefixLength)
{
    public bool Contains(ReadOnlySpan<byte> address)
    {
        var prefix = Address.Span;
        if (address.Length != prefix.Length) return false;
        int wholeBytes = PrefixLength / 8, remainingBits = PrefixLength % 8;
        return address[..wholeBytes].SequenceEqual(prefix[..wholeBytes])
            && (remainingBits == 0 || (address[wholeBytes] ^ prefix[wholeBytes]) >> (8 - remainingBits) == 0);
    }
}
