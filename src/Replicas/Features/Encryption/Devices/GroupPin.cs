using System.Globalization;
using System.Text;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>A seal that a user's new device must find in a group's line before it reads. A former owner's old line lacks it.</summary>
/// <remarks>Each device lists its pin in the home object. Source: docs/protocol/private.md#home.</remarks>
/// <param name="Term">The term of the pinning device's line.</param>
/// <param name="Takeovers">The number of that line's takeovers.</param>
/// <param name="Number">The seal's number.</param>
/// <param name="Seal">The seal's id.</param>
internal sealed record GroupPin(long Term, long Takeovers, long Number, ContentHash Seal)
{
    /// <summary>Returns the pin of the latest line, because a takeover may have undone the seals of the others.</summary>
    public static GroupPin? Latest(IEnumerable<string?> texts) =>
        texts.Select(TryParse).OfType<GroupPin>().MaxBy(pin => (pin.Term, pin.Takeovers, pin.Number));

    /// <summary>Returns the pin in a setting, or null if there is none.</summary>
    public static GroupPin? Read(IJournal journal, string setting) =>
        journal.TryGetSetting(setting, out var text) ? TryParse(Encoding.ASCII.GetString(text.Span)) : null;

    public void Save(IJournal journal, string setting)
    {
        if (Read(journal, setting) != this) journal.PutSetting(setting, Encoding.ASCII.GetBytes(ToString()));
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Term} {Takeovers} {Number} {Seal}");

    private static GroupPin? TryParse(string? text)
    {
        if (text?.Split(' ') is not [var term, var takeovers, var number, var id] || !ContentHash.TryParse(id, out var seal)) return null;
        return (CountIn(term), CountIn(takeovers), CountIn(number)) is ({ } first, { } second, { } third) ? new(first, second, third, seal) : null;

        static long? CountIn(string word) => long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out long count) ? count : null;
    }
}
