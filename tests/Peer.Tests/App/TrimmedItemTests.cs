using System.Text.Json.Serialization;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>Items that are serialized by reflection. Some classes here look as the trimmer leaves them.</summary>
public sealed class TrimmedItemTests
{
    [Fact]
    public void A_class_without_a_getter_is_refused_also_inside_an_item()
    {
        Assert.Contains("trimming has removed the getter of Note. Pass the item's JsonTypeInfo", RefusalOf<WithoutGetter>(), StringComparison.Ordinal);
        Assert.Contains("the getter of Note", RefusalOf<Outer>(), StringComparison.Ordinal);
    }

    [Fact]
    public void Computed_and_lazy_properties_are_no_sign_of_trimming() =>
        Assert.Equal("""{"size":2}""", $"{ItemSerializer<Untrimmed>.ForWeb(null).Write("key", new() { Size = 2 }).Properties}");

    [Fact]
    public void An_ignored_property_may_lack_its_getter() =>
        Assert.Equal("""{"size":2}""", $"{ItemSerializer<WithIgnored>.ForWeb(null).Write("key", new(2)).Properties}");

    private static string RefusalOf<T>() where T : notnull => Assert.Throws<HhsException>(() => ItemSerializer<T>.ForWeb(null)).Message;

    private class WithoutGetter
    {
        public string Note { set => field = value; } = "";
    }

    private sealed record WithIgnored(int Size)
    {
        [JsonIgnore]
        public string Note { set => field = value; } = "";
    }

    private sealed class Derived : WithoutGetter;

    private sealed record Outer(List<Derived> Inner);

    private sealed class Untrimmed
    {
        public int Size { get; set; }

        public int Fixed { get; } = 1;

        public string Lazy => field ??= $"{Size}";
    }
}
