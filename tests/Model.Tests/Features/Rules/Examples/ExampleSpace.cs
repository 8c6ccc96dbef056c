using System.Collections.Immutable;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Ruled;

/// <summary>The rules and the items of a space at one place in its settled order.</summary>
internal sealed record ExampleSpace(RuleBook Rules, ImmutableDictionary<string, ItemMap> Maps)
{
    public ItemMap this[string map] => Maps.GetValueOrDefault(map, ItemMap.Empty);

    /// <summary>True for the first rules of a copy, under which the copier writes everybody's items.</summary>
    public bool IsCopy => Declares("Parts");

    public static RuleBook Read(string text) => RuleSource.TryRead(text, out var why) ?? throw new FormatException($"{why.Detail}: {text}");

    public bool Declares(string map) => Rules.Maps.ContainsKey(map);

    /// <summary>Returns the space after a write, or null if the write is refused.</summary>
    public ExampleSpace? After(ExampleWrite write)
    {
        if (write.Amendment is var (rules, key))
            return RuleJudge.JudgeAmendment(Rules, write.Author, map => this[map], key, rules.Text) is null ? this with { Rules = rules } : null;

        var next = this;
        foreach (var (map, operation) in write.Operations)
        {
            if (!Declares(map) || next[map].Apply(operation, out _) is not { } items) return null;
            next = next with { Maps = next.Maps.SetItem(map, items) };
        }
        return RuleJudge.JudgeTransaction(Rules, write.Author, map => this[map], map => next[map], write.Touched) is null ? next : null;
    }
}

/// <summary>A transaction or an amendment.</summary>
internal sealed record ExampleWrite(RuleAuthor Author, params (string Map, Literal.Map Operation)[] Operations)
{
    public (RuleBook Rules, string? Key)? Amendment { get; init; }

    /// <summary>For an honest vote: whether a space still has the subject that the voter saw.</summary>
    public Func<ExampleSpace, bool>? HasSameSubject { get; init; }

    public IEnumerable<(string Map, string Key)> Touched => Operations.Select(each => (each.Map, GroupPayloads.KeyOf(each.Operation))).Distinct();

    public static (string, Literal.Map) Put(string map, string key, params (string, Literal)[] item) => (map, GroupPayloads.Put(key, Literal.Map.Of(item)));

    public static (string, Literal.Map) Update(string map, string key, params (string, Literal)[] properties) =>
        (map, GroupPayloads.Update(key, Literal.Map.Of(properties)));

    public static (string, Literal.Map) Delete(string map, string key) => (map, GroupPayloads.Delete(key));

    public override string ToString() => $"{Author.Person}: {(Amendment is null ? string.Join(", ", Operations) : "amends")}";
}
