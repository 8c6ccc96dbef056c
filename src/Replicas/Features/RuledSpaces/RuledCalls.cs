using System.Text;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Ruled;

namespace Hhs.Actors.Spaces;

/// <summary>The calls on a space with rules that apps, pages and commands share.</summary>
internal static class RuledCalls
{
    /// <summary>The refusal of a call that may only open a space.</summary>
    public static readonly Reject NoSpace = new(RejectCode.Declined, "this device has no space of that name");

    public static HhsException NoSpaceError(string name) =>
        new(NoSpace, $"this device has no space '{name}': join it by an invitation, or pass its rules to create it");

    /// <summary>Parses the rules that a user has written.</summary>
    /// <exception cref="HhsException">The text is malformed, or has a mistake such as an unknown property.</exception>
    public static RuleBook ReadRules(string text)
    {
        var rules = RuleSource.TryRead(text, out var why) ?? throw new HhsException(why);
        return rules.FindMistake() is { } mistake ? throw HhsException.Invalid(mistake) : rules;
    }

    /// <summary>Replaces the rules, after checking the new text for mistakes.</summary>
    public static async Task<TransactionOutcome> SetRulesAsync(this SpaceHandle space, string text, string? key, CancellationToken cancel)
    {
        var entry = await space.Object.ApplyAsync(new RuledMessages.SetRules(ReadRules(text).Text, key), cancel).ConfigureAwait(false);
        return await space.OutcomeOfAsync(entry).ConfigureAwait(false);
    }

    /// <summary>Returns the reason why a transaction would be refused now, or null. It writes nothing.</summary>
    public static async Task<SpaceRefusal?> RefusalOfAsync(this SpaceHandle space, Transaction transaction, CancellationToken cancel)
    {
        var query = new RuledMessages.Foresee(new(transaction.Requirements.ToArray(), transaction.Operations.ToArray(), OnConflict.Review));
        return await space.Object.AskAsync<object>(query, null, cancel).ConfigureAwait(false) as SpaceRefusal;
    }

    /// <summary>Warns the app if its text differs from the rules of the space. Layout and comments do not count.</summary>
    /// <param name="space">The space.</param>
    /// <param name="name">The local name of the space.</param>
    /// <param name="text">The app's text.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <returns>The text of the space's rules.</returns>
    public static async Task<string> WarnIfRulesDifferAsync(this SpaceHandle space, string name, string? text, CancellationToken cancel)
    {
        string stored = await space.Object.AskAsync<string>(new RuledMessages.GetRules(), null, cancel).ConfigureAwait(false);
        if (text is null || AreSameJson(text, stored)) return stored;
        if (RuleSource.TryRead(text, out _) is { } rules && AreSameJson(rules.Text, stored)) return stored;
        space.Object.Host.Runtime.Warn($"the app's rules differ from those of the space '{name}', and the space's rules count. "
            + "A text is used only to create a space: to change the rules later, set them in the space");
        return stored;
    }

    /// <summary>Compares two strict JSON texts, ignoring their layout and the order of keys.</summary>
    public static bool AreSameJson(string one, string other) => one == other || (JsonOf(one) is { } json && json.Equals(JsonOf(other)));

    private static Literal? JsonOf(string text) => LiteralReader.TryRead(Encoding.UTF8.GetBytes(text), out var json, out _) ? json : null;
}
