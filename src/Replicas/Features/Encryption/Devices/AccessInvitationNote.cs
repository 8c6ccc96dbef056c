using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Actors.Node;

/// <summary>Note about a link that you have opened, as the field <c>link KEYID</c> of home has it.</summary>
/// <param name="Id">The object.</param>
/// <param name="Link">The link's key id.</param>
/// <param name="For">Your name for its guest; null for none.</param>
/// <param name="Ends">When it is to be closed; null for never.</param>
internal sealed record AccessInvitationNote(ContentHash Id, KeyId Link, string? For, DateTimeOffset? Ends)
{
    /// <summary>The name of its field.</summary>
    public string Field => $"{Kind} {Link}";

    /// <summary>The value of its field.</summary>
    public Literal.Map Value => Literal.Map.Of(("object", Id.ToString()))
        .WithIf("for", For is null ? null : (Literal)For)
        .WithIf("ends", Ends is { } end ? (Literal)end.ToUnixTimeSeconds() : null);

    /// <summary>All that a home has. A removed device names nobody.</summary>
    public static IEnumerable<AccessInvitationNote> In(HomeRecord home)
    {
        foreach (var field in home.Of(Kind))
        {
            if (!KeyId.TryParse(field.Key, out var link) || !ContentHash.TryParse(field.Value.Text("object"), out var id)) continue;
            string? given = field.Value.Text("for");
            string? name = given is not null && home.IsTrusted(field) && HomeNames.WhyNot(given) is null
                ? Accents.Seen(given)
                : null;
            yield return new(id, link, name, TimeIn(field.Value["ends"]));
        }
    }

    // Another device can have written anything.
    private static DateTimeOffset? TimeIn(Literal? seconds) =>
        seconds is Literal.Number { Value: >= 0 and <= SecondsMax } number ? DateTimeOffset.FromUnixTimeSeconds((long)number.Value) : null;

    /// <summary>Kind of its field.</summary>
    public const string Kind = "link";

    private const double SecondsMax = 253_402_300_799;   // the end of the year 9999
}
