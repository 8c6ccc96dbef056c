using System.Globalization;
using System.Text;
using Akka.Actor;
using Akka.Cluster;

namespace Hhs.Cluster;

/// <summary>The stored lease: <c>ADDRESS#UID COUNTER</c>, or an empty text if it is free. Each renewal raises the counter.</summary>
/// <remarks>It contains no time, so no clock can make it expire early. Any other text counts as the lease of a dead node.</remarks>
internal sealed record LeaseRecord(string Text)
{
    public static readonly LeaseRecord Free = new("");

    /// <summary>The holder, in the form of <see cref="IdOf"/>.</summary>
    public string Holder => Text.Split(' ')[0];

    public long Counter => long.TryParse(Text.Split(' ')[^1], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long counter) ? counter : 0;

    public Address? HolderAddress => ActorPath.TryParseAddress(AddressOf(Holder), out var address) ? address : null;

    /// <summary>Returns the id of one run of a node. A node that restarts at the same address gets a new id.</summary>
    public static string IdOf(UniqueAddress node) => string.Create(CultureInfo.InvariantCulture, $"{node.Address}#{node.Uid}");

    public static LeaseRecord Of(string holder, long counter) => new(string.Create(CultureInfo.InvariantCulture, $"{holder} {counter}"));

    public static LeaseRecord Parse(byte[]? stored) => new(Encoding.UTF8.GetString(stored ?? []));

    public bool IsAtAddressOf(string node) => AddressOf(Holder) == AddressOf(node);

    public byte[] ToBytes() => Encoding.UTF8.GetBytes(Text);

    private static string AddressOf(string node) => node.Split('#')[0];
}
