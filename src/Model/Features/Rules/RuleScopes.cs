namespace Hhs.Model;

/// <summary>The names that the rules of a transaction read. A value is made only when a rule asks for it.</summary>
internal sealed class TransactionScope(RuleBook book, RuleAuthor author, Func<string, ItemMap> before, Func<string, ItemMap> after,
    List<GroupItemChange> changes)
    : IRuleScope
{
    private NetChanges? _net;

    /// <summary>The item that is being judged.</summary>
    public GroupItemChange Item { get; set; } = changes[0];

    public RuleValue ValueOf(RuleName name) => name switch
    {
        RuleName.Author => RuleValue.Of(author.Person),
        RuleName.Right => RuleValue.Of(author.Right),
        RuleName.Links => RuleValue.Of(author.Links),
        RuleName.Key => RuleValue.Of(Item.Key),
        RuleName.Before => Item.Rules.ValueOf(Item.Before),
        RuleName.After => Item.Rules.ValueOf(Item.After),
        RuleName.Changed => RuleValue.Of(Item.Changed),
        RuleName.Old => RuleValue.Of(new MapLookup(book, before)),
        RuleName.New => RuleValue.Of(new MapLookup(book, after)),
        _ => RuleValue.Of(_net ??= new(book, changes)),
    };
}

/// <summary>The names that the rules of an amendment read.</summary>
internal sealed class AmendmentScope(RuleBook book, RuleAuthor author, Func<string, ItemMap> maps, string? key, string newText) : IRuleScope
{
    public RuleValue ValueOf(RuleName name) => name switch
    {
        RuleName.Author => RuleValue.Of(author.Person),
        RuleName.Right => RuleValue.Of(author.Right),
        RuleName.Links => RuleValue.Of(author.Links),
        RuleName.Key => RuleValue.Of(key),
        RuleName.Before => RuleValue.Of(book.Text),
        RuleName.After => RuleValue.Of(newText),
        RuleName.Old => RuleValue.Of(new MapLookup(book, maps)),
        _ => RuleValue.Error($"'{RuleParser.TextOf(name)}' is not available in amend"),
    };
}

/// <summary>The value of <c>old</c> or <c>new</c>.</summary>
internal sealed class MapLookup(RuleBook book, Func<string, ItemMap> maps) : IRuleLookup
{
    public RuleValue? Find(string key) => book.Maps.TryGetValue(key, out var rules) ? RuleValue.Of(new Items(rules, maps(key))) : null;

    private sealed class Items(MapRules rules, ItemMap items) : IRuleLookup
    {
        public RuleValue? Find(string key) => items[key] is { } item ? rules.ValueOf(item) : null;
    }
}
