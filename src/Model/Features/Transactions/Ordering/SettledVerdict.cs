using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Settling;

/// <summary>The outcome of an entry in one version of a space.</summary>
[JsonConverter(typeof(NamedEnumConverter<Fate>))]
public enum Fate
{
    /// <summary>The entry is applied.</summary>
    Live,
    /// <summary>The entry is rolled back.</summary>
    Void,
    /// <summary>The entry is rolled back, and waits for a user to retry or dismiss it. It does not mean "not final".</summary>
    Pending,
}

/// <summary>Tells whether an entry is applied or rolled back in one version of a space, and why.</summary>
/// <param name="Fate">The outcome.</param>
/// <param name="Reason">The reason why the entry is rolled back, or null if it is applied.</param>
public sealed record SettledVerdict(Fate Fate, SettledReason? Reason)
{
    /// <summary>The verdict on an entry that is applied.</summary>
    public static readonly SettledVerdict Live = new(Fate.Live, null);

    /// <summary>True if the entry is applied.</summary>
    public bool IsLive => Fate == Fate.Live;
}
