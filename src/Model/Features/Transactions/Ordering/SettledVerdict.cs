using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Settling;

/// <summary>Fate of an entry in a version.</summary>
[JsonConverter(typeof(NamedEnumConverter<Fate>))]
public enum Fate
{
    /// <summary>It is done.</summary>
    Live,
    /// <summary>It is not done.</summary>
    Void,
    /// <summary>It is not done, and somebody is asked what to do about it.</summary>
    Pending,
}

/// <summary>Fate of an entry in a version, with the reason.</summary>
/// <param name="Fate">What becomes of it.</param>
/// <param name="Reason">Why it is not live; null if it is.</param>
public sealed record SettledVerdict(Fate Fate, SettledReason? Reason)
{
    /// <summary>Done.</summary>
    public static readonly SettledVerdict Live = new(Fate.Live, null);

    /// <summary>Whether it is done.</summary>
    public bool IsLive => Fate == Fate.Live;
}
