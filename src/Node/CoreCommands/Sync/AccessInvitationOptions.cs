using System.Globalization;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>The options of <c>hhs share</c> for an invitation that gives access to a private object.</summary>
internal sealed class AccessInvitationOptions
{
    private readonly Option<bool> _read = new("--read") { Description = "For a private object: the invitation gives access to read" };
    private readonly Option<bool> _write = new("--write") { Description = "For a private object: the invitation gives access to read and write" };
    private readonly Option<int?> _uses = Options.Number("--uses", "N", "How many people can join with it. Default: 1", "1 or 20", 1, AccessChange.UsesMax);
    private readonly Option<string?> _expires = new("--expires") { Description = "When it expires, such as 30m, 12h or 7d. Default: never", HelpName = "TIME" };
    private readonly Option<string?> _for = new("--for") { Description = "Your name for the guest, on all your devices", HelpName = "NAME" };

    public AccessInvitationOptions(Command command)
    {
        foreach (var option in (Option[])[_read, _write, _uses, _expires, _for]) command.Options.Add(option);
    }

    /// <summary>Returns true if <c>--read</c> or <c>--write</c> was given.</summary>
    public bool IsRequested(ParseResult parsed) => parsed.GetValue(_read) || parsed.GetValue(_write);

    /// <summary>Returns the access invitation that the options describe, or null if they ask for none.</summary>
    public NewAccessInvitation? Read(ParseResult parsed, bool isPrivate)
    {
        var (uses, expires, name) = (parsed.GetValue(_uses), parsed.GetValue(_expires), parsed.GetValue(_for));
        if (!IsRequested(parsed))
        {
            if (uses is null && expires is null && name is null) return null;
            throw CommandException.BadInput("--for, --uses and --expires are for an invitation that gives access: add --read or --write");
        }
        if (!isPrivate)
            throw new CommandException(ExitCode.Refused, "the object is not private: anybody with an invitation can read it, so leave out --read and --write");
        if (name is not null && uses > 1) throw CommandException.BadInput("--for names one person: leave out --uses");
        if (name is not null && HomeNames.Validate(name) is { } error) throw CommandException.BadInput($"--for: {error}");
        return new(new(parsed.GetValue(_write) ? MemberRight.Write : MemberRight.Read, uses ?? 1, expires is null ? null : ParseDuration(expires), name));
    }

    /// <summary>The note for an invitation that lets a guest download a private object, but not read it.</summary>
    public const string NoAccessNote = "It gives no access: a guest reads nothing until you run 'hhs members OBJECT add CARD'. "
        + "With --read or --write, the invitation itself gives access.";

    private static TimeSpan ParseDuration(string text)
    {
        if (text.Length < 2) throw BadDuration(text);
        bool isNumber = int.TryParse(text.AsSpan(0, text.Length - 1), NumberStyles.None, CultureInfo.InvariantCulture, out int count);
        if (!isNumber || count is 0 or > CountMax) throw BadDuration(text);
        return text[^1] switch
        {
            'm' => TimeSpan.FromMinutes(count),
            'h' => TimeSpan.FromHours(count),
            'd' => TimeSpan.FromDays(count),
            _ => throw BadDuration(text),
        };
    }

    private static CommandException BadDuration(string text) =>
        CommandException.BadInput($"--expires must be a number of minutes, hours or days, such as 30m, 12h or 7d: '{text}' is not");

    private const int CountMax = 10_000;
}

/// <summary>
/// A new invitation that grants access to a private object. Its secret key is generated, but the invitation is not yet recorded in the object's log.
/// </summary>
internal sealed class NewAccessInvitation(AccessInvitationTerms terms)
{
    public AccessInvitationTerms Terms => terms;

    /// <summary>Gets the secret key that the invitation contains.</summary>
    public SecretKey Key { get; } = InvitationSecret.Create(TimeProvider.System.GetUtcNow(), terms.Expires);

    /// <summary>Records the invitation in the object, and stores its expiry time and the guest's name.</summary>
    public Task OpenAsync(ObjectHandle handle) => handle.OpenInvitationAsync(Key, terms);

    /// <summary>Gets the note that tells the user what the invitation allows, and how to revoke it.</summary>
    public string Note => $"It lets {GuestsText} {(terms.Right == MemberRight.Write ? "read and write" : "read")} at once. "
        + $"Anybody who sees it can use it. 'hhs members OBJECT close {Key.KeyId}' revokes it."
        + (terms.For is null ? "" : $" You will see that user as {terms.For}, if the name is still free.")
        + (terms.Expires is null ? "" : " When it expires, apps refuse it, and one of your devices revokes it as soon as that device is online.");

    private string GuestsText => terms.Uses == 1 ? "one person" : $"{terms.Uses} people";
}
