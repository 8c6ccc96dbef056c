namespace Hhs.Replicas;

/// <summary>
/// The guest name and expiry time of an invitation that the user has created.
/// They are stored in the field <c>link KEYID</c> of the home object.
/// </summary>
/// <param name="Id">The object that the invitation gives access to.</param>
/// <param name="Link">The invitation's key id.</param>
/// <param name="GuestName">The user's name for the guest, or null.</param>
/// <param name="ExpiresAt">The time at which the invitation expires, or null for never.</param>
internal sealed record AccessInvitationNote(ContentHash Id, KeyId Link, string? GuestName, DateTimeOffset? ExpiresAt)
{
    /// <summary>The name of the field that stores this data in the home object.</summary>
    public string Field => $"{Kind} {Link}";

    /// <summary>The value that stores this data in the home object.</summary>
    public Literal.Map Value => Literal.Map.Of(("object", Id.ToString()))
        .WithIf("for", GuestName is null ? null : (Literal)GuestName)
        .WithIf("ends", ExpiresAt is { } end ? (Literal)end.ToUnixTimeSeconds() : null);

    /// <summary>
    /// Returns the guest name and expiry time of each invitation in the home object.
    /// A guest name that a revoked device wrote is ignored.
    /// </summary>
    public static IEnumerable<AccessInvitationNote> In(HomeRecord home)
    {
        foreach (var field in home.Of(Kind))
        {
            if (!KeyId.TryParse(field.Key, out var link) || !ContentHash.TryParse(field.Value.Text("object"), out var id)) continue;
            string? given = field.Value.Text("for");
            string? name = given is not null && home.IsTrusted(field) && HomeNames.Validate(given) is null
                ? NameNormalizer.Clean(given)
                : null;
            yield return new(id, link, name, ReadTime(field.Value["ends"]));
        }
    }

    // Converts Unix seconds to a time, or returns null if the value is invalid. The value must be checked, because another device may have written anything.
    private static DateTimeOffset? ReadTime(Literal? seconds) =>
        seconds is Literal.Number { Value: >= 0 and <= SecondsMax } number ? DateTimeOffset.FromUnixTimeSeconds((long)number.Value) : null;

    /// <summary>The prefix of the field names under which invitation data is stored, as in <c>link KEYID</c>.</summary>
    public const string Kind = "link";

    private const double SecondsMax = 253_402_300_799;   // This is the end of the year 9999.
}
