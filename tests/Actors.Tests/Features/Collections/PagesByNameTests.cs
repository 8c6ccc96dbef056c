using System.Globalization;
using System.Linq.Expressions;
using Hhs.Actors.Collections;

#pragma warning disable CA1304, CA1309, CA1310 // These tests compare strings as careless callers do.

namespace Hhs.Actors.Tests.Collections;

/// <summary>A condition and an order compare strings in the same way, or the query is refused.</summary>
public sealed class PagesByNameTests : TwoNodes
{
    private sealed record Person(string Name, int Team = 0);

    [Fact(Timeout = Hang.Test)]
    public async Task Paging_by_a_string_comparison_with_the_last_name_returns_each_name_once()
    {
        var people = await (await StartAsync()).MapAsync<Person>("people");
        await people.PutAsync(Names.ToDictionary(name => name, name => new Person(name)));
        string last = "";
        Expression<Func<Person, bool>>[] conditions =
        [
            person => person.Name.CompareTo(last) > 0,
            person => person.Name.CompareTo(last) == 1,
            person => last.CompareTo((object)person.Name) < 0,
            person => ((IComparable<string>)person.Name).CompareTo(last) > 0,
            person => string.Compare(person.Name, last) > 0,
            person => string.Compare(person.Name, last, StringComparison.Ordinal) > 0,
            person => string.CompareOrdinal(person.Name, last) > 0,
            person => StringComparer.Ordinal.Compare(person.Name, last) > 0,
        ];
        CultureInfo.CurrentCulture = new CultureWithoutOrder();
        foreach (var condition in conditions) Assert.Equal(Names, await PagesAsync(people.Where(condition).OrderBy(person => person.Name), ""));
        var descending = people.Where(person => person.Name.CompareTo(last) < 0).OrderBy(person => person.Team).ThenByDescending(person => person.Name);
        Assert.Equal(Enumerable.Reverse(Names), await PagesAsync(descending, "\uffff"));

        async Task<List<string>> PagesAsync(MapQuery<Person> query, string start)
        {
            var seen = new List<string>();
            for (last = start; seen.Count <= Names.Length && await query.Take(3).ToListAsync() is [_, ..] page; last = seen[^1])
                seen.AddRange(page.Select(item => item.Value.Name));
            return seen;
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_query_is_refused_if_its_condition_compares_strings_differently_from_its_sort_order()
    {
        var people = await (await StartAsync()).MapAsync<Person>("people");
        var comparison = StringComparison.CurrentCulture;
        Expression<Func<Person, bool>>[] conditions =
        [
            one => string.Compare(one.Name, "m", StringComparison.OrdinalIgnoreCase) > 0,
            one => one.Team > 1 || string.Compare("m", one.Name, comparison) <= 0,
            one => string.Compare(one.Name, "m", true) > 0,
            one => StringComparer.InvariantCulture.Compare(one.Name, "m") > 0,
            one => Comparer<string>.Default.Compare(one.Name, "m") == 1,
        ];
        foreach (var condition in conditions)
        {
            var refused = Assert.Throws<ArgumentException>(() => people.Where(condition).OrderBy(person => person.Name));
            Assert.Contains("string.CompareOrdinal", refused.Message, StringComparison.Ordinal);
            Assert.Throws<ArgumentException>(() => people.OrderBy(person => person.Team).ThenByDescending(person => person.Name).Where(condition));
            Assert.Empty(await people.Where(condition).OrderBy(person => person.Team).ToListAsync());
        }
        await people.PutAsync("a", new("ANN"));
        var equal = people.Where(one => string.Compare(one.Name, "ann", true) == 0);
        Assert.Single(await equal.OrderBy(person => person.Name).ToListAsync());
    }

    // Tests run with invariant globalization, where each culture sorts ordinally. So this one fails when it is asked for its order.
    private sealed class CultureWithoutOrder() : CultureInfo("")
    {
        public override CompareInfo CompareInfo => throw new InvalidOperationException("the query has compared by culture");
    }

    private static readonly string[] Names = ["Adams", "Miller", "Zhang", "de Vries", "van Dijk", "Évora", "Иванов"];
}
