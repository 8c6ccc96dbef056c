using System.Text;
using Hhs.Actors.Collections;
using Hhs.Model.Dag;
using Hhs.Model.Types.Ruled;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Describes the results of indexed queries on a space with rules. A snapshot holds the orders of their indexes.</summary>
internal static class IndexOutcome
{
    public static string[] Of(RuledSpace space, DagVersion at) => Array.ConvertAll(Orders, order =>
    {
        var found = RuledIndexes.Of(space).Search(InnerOperations.Map, at, new([], [order])).Found;
        return $"sorted by {order.Field.Id}, descending {order.IsDescending}: {string.Join(' ', found.Select(Describe))}";
    });

    /// <summary>Runs the queries on the latest version, and returns the number of rows that their new indexes had to sort.</summary>
    public static long CountSortedRows(RuledSpace space)
    {
        long total = 0;
        space.OnIndexSorted = rows => total += rows;
        Of(space, space.Space.Scope.Log.FrontierVersion);
        return total;
    }

    private static string Describe(IndexRow row) => row.Key + Encoding.UTF8.GetString(row.Text);

    private static readonly ItemOrder[] Orders = [new(new(["n"])), new(new(["n"]), IsDescending: true), new(new(["absent"]))];
}
