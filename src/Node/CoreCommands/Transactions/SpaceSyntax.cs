using Hhs.Actors.Spaces;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Parses the preconditions and operations of <c>hhs tx</c>, such as <c>seats absent 12</c> and <c>stock add -1</c>. See <see cref="OperationParser"/>.
/// </summary>
/// <param name="members">The objects of the space.</param>
/// <param name="isJson">Whether values are parsed as JSON.</param>
internal sealed class SpaceSyntax(IReadOnlyList<SpaceMember> members, bool isJson)
{
    /// <summary>True for a group, whose maps take the words of <see cref="ItemOperations"/>.</summary>
    public bool HasRules { get; init; }

    /// <summary>
    /// Parses a precondition of a transaction. The text has the form <c>OBJECT KIND [ARGUMENT]</c>, such as <c>stock atLeast 1</c>, with
    /// <c>||</c> between alternatives. JSON is accepted too.
    /// </summary>
    public Requirement Condition(string text)
    {
        if (text.TrimStart().StartsWith('{')) return new(WithIds(Values.ParseJson(text, $"'{text}'"), text));
        string[] parts = text.Split(" || ", StringSplitOptions.TrimEntries);
        return parts is [var only] ? ParseSingleCondition(only) : Requirement.AnyOf([.. parts.Select(ParseSingleCondition)]);
    }

    /// <summary>
    /// Parses an operation, and adds it to the transaction.
    /// The text has the form <c>OBJECT VERB [ARGUMENT]</c>, such as <c>stock add -1</c>, or is an object's name followed by a JSON payload.
    /// </summary>
    public void Operation(string text, Transaction transaction)
    {
        var (member, rest) = SplitMember(text, "--do");
        if (rest.StartsWith('{'))
        {
            if (Values.ParseJson(rest, $"'{rest}'") is not Literal.Map payload)
                throw CommandException.BadInput($"--do '{text}': the operation is not a JSON object");
            transaction.Do(member, payload);
            return;
        }
        var (verb, argument) = Split(rest);
        if (HasRules)
        {
            transaction.Do(member, ItemOperations.Operation(verb, argument, $"--do '{text}'"));
            return;
        }
        if (Words(text).Operation(member.TypeId, verb, argument) is not var (operation, given))
        {
            throw CommandException.BadInput(
                $"--do '{text}': a {TypeNames.Of(member.TypeId)} has no operation '{verb}'; "
                + $"it has {OperationParser.OperationsOf(member.TypeId)}, or its payload as JSON");
        }
        try
        {
            transaction.Do(member, operation, given);
        }
        catch (ArgumentException error)
        {
            throw CommandException.BadInput($"'{text}': {Reject.Of(error).Detail}");
        }
    }

    /// <summary>Resolves a name or an id to an object of the space.</summary>
    public SpaceMember Member(string text)
    {
        if (ContentHash.TryParse(text, out var id) && members.FirstOrDefault(member => member.Id == id) is { } known) return known;
        var spellings = NameNormalizer.Spellings(text);
        SpaceMember[] named = [.. members.Where(member => spellings.Contains(member.Name))];
        return named switch
        {
            [var only] => only,
            [] when HasRules =>
                throw CommandException.NotFound($"the rules have no map '{text}': they have {string.Join(", ", members.Select(map => map.Name))}"),
            [] => throw CommandException.NotFound(members.Count == 0
                ? $"the space has no object '{text}', nor any other: add one with 'hhs member SPACE NAME TYPE'"
                : $"the space has no object '{text}': it has {string.Join(", ", members.Take(ListedNamesMax).Select(member => member.Name))}"),
            _ => throw CommandException.BadInput(
                $"{named.Length} objects of the space are called '{text}': give the id instead, one of {string.Join(", ", named.Select(one => one.Id))}"),
        };
    }

    private OperationParser Words(string text) => new(value => Values.Parse(value, isJson), text);

    private Requirement ParseSingleCondition(string text)
    {
        if (text.StartsWith(SpacePayloads.Capabilities + " ", StringComparison.Ordinal) && Split(text) is var (_, arguments))
        {
            var (kind, pair) = Split(arguments);
            if (kind != "holds" || pair is null) throw CommandException.BadInput($"--require '{text}': expected capabilities holds KEYID=PERMISSION");
            // Split at the last '=', because a key id itself ends with '='.
            int at = pair.LastIndexOf('=');
            if (at <= 0) throw CommandException.BadInput($"--require '{text}': expected capabilities holds KEYID=PERMISSION");
            return Requirement.Holds(Keys.ParseId(pair[..at]), pair[(at + 1)..]);
        }
        var (member, rest) = SplitMember(text, "--require");
        var (word, argument) = Split(rest);
        if (HasRules) return ItemOperations.Condition(member, word, argument, $"--require '{text}'");
        if (Words(text).ParseCondition(member, word, argument) is { } condition) return condition;
        throw CommandException.BadInput(
            $"--require '{text}': a {TypeNames.Of(member.TypeId)} has no condition '{word}'; "
            + $"it has {OperationParser.ConditionsOf(member.TypeId)}, or any as JSON");
    }

    // Splits a text such as "stock add -1" into the object that it begins with and the remaining words.
    // Object names can contain spaces, so the longest matching name wins.
    private (SpaceMember Member, string Says) SplitMember(string text, string option)
    {
        var spellings = members.SelectMany(member => (string[])[.. NameNormalizer.Spellings(member.Name), member.Id.ToString()]);
        var matching = spellings.Where(name => text.StartsWith(name + " ", StringComparison.Ordinal));
        string name = matching.MaxBy(name => name.Length) ?? Split(text).Word;
        var member = Member(name);
        string rest = text.Length > name.Length ? text[(name.Length + 1)..].Trim() : "";
        if (rest.Length > 0) return (member, rest);
        string example = option == "--do" ? "stock add -1" : "stock atLeast 1";
        throw CommandException.BadInput($"{option} '{text}': more has to follow the name, such as \"{example}\"");
    }

    private static (string Word, string? Argument) Split(string? text)
    {
        text ??= "";
        int at = text.IndexOf(' ', StringComparison.Ordinal);
        return at < 0 ? (text, null) : (text[..at], text[(at + 1)..]);
    }

    // Replaces object names with ids in a JSON condition, so that JSON can use names too.
    private Literal WithIds(Literal literal, string text)
    {
        if (literal is not Literal.Map { Count: > 0 } map)
            throw CommandException.BadInput($"--require '{text}': a condition in JSON is an object, such as {{\"member\":\"stock\",\"atLeast\":\"1\"}}");
        foreach (string kind in (string[])["allOf", "anyOf"])
        {
            if (map[kind] is Literal.Array parts)
                return Literal.Map.Of((kind, new Literal.Array([.. parts.Items.ToArray().Select(part => WithIds(part, text))])));
        }
        if (map.Text("member") is not { } name) throw CommandException.BadInput($"--require '{text}': a condition in JSON must name its \"member\"");
        return name == SpacePayloads.Capabilities ? map : map.With("member", Member(name).Id.ToString());
    }

    private const int ListedNamesMax = 20;
}
