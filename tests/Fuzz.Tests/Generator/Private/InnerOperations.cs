using Hhs.Actors.Spaces;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Random operations for the object inside a private object. A record also gets nested objects of all types.</summary>
internal static class InnerOperations
{
    public static Literal.Map Create(Dice dice) => dice.Next(5) switch
    {
        < 2 => RuledPayloads.Create("space", Rules(least: 0)),
        < 4 => RecordPayloads.Create("record"),
        _ => TextPayloads.Create("text"),
    };

    public static Literal.Map Next(ReplicatedObject contents, DagVersion at, Dice dice)
    {
        if (contents is not ReplicatedSpace) return RandomOperations.Next(contents, at, dice);
        string key = dice.Pick("p", "q");
        var amount = Literal.Map.Of(("n", dice.Next(-2, 4)));
        return dice.Next(10) switch
        {
            0 => SpacePayloads.Seal,
            1 => RuledPayloads.Appoint(dice.Pick([Cast.Ann, .. Cast.Hostile]).Device.Id),
            2 => RuledPayloads.Rules(Rules(dice.Next(2))),
            3 => SpacePayloads.Resolve(contents.Scope.Log.HashOf(dice.Next(contents.Scope.Log.Count)), dice.OneIn(2)),
            4 => Transaction(RuledPayloads.Delete(key)),
            5 or 6 => Transaction(RuledPayloads.Increment(key, amount)),
            _ => Transaction(RuledPayloads.Put(key, amount)),
        };
    }

    public static Literal.Map Transaction(Literal.Map operation) => SpacePayloads.Transact([], [(Map, operation)], isReviewed: true);

    private static string Rules(int least) => $$"""
        { "amend": {}, "maps": { "{{Map}}": { "fields": { "n": "int" }, "add": {}, "edit": { "Too low.": "after.n >= {{least}}" }, "remove": {} } } }
        """;

    public const string Map = "Stock";
}
