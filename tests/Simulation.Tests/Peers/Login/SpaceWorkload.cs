using System.Globalization;
using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Hosting;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Log;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Sales in a space: each transaction takes one part from a small stock, and logs the sale. The whole space is read as one item.</summary>
internal sealed class SpaceWorkload : Workload
{
    private int _restocked;

    public override IWritePreview Preview { get; } = new SpacePreview(asksApp: true);

    public override Literal.Map[] CreatePayloads(PublicKey server, string permissionsSeed, string seed) => [ServedSpace.Create(seed, server)];

    public override IReadOnlyList<IObjectCommand> InitialWrites(ContentHash id) =>
        [ServedSpace.AddMember(id, Stock, CounterPayloads.Create(Stock, InitialStock)), ServedSpace.AddMember(id, Sales, LogPayloads.Create(Sales))];

    public override WriteCall NextUserWrite(SimulatedDevice device, Random random)
    {
        string token = NewToken(device, random);
        var sale = Sale(device.Copy!.Replica.Object!, token, requiresStock: true);
        return new("sells", [new SpaceMessages.Write(sale)], new TrackedWrite(device, token, "", item => Occurrences(item, token)));
    }

    public override IObjectCommand NextServerWrite(ReplicatedObject target, Random random)
    {
        int amount = random.Next(1, 4);
        _restocked += amount;
        return new SpaceMessages.Write(SpacePayloads.Transact([], [(IdOf(target, Stock), CounterPayloads.Add(amount))], isReviewed: false));
    }

    public override Literal.Map Forge(ReplicatedObject target, string token, Random random) => random.Next(6) switch
    {
        0 => SpacePayloads.Op(IdOf(target, Sales), LogPayloads.Append(token)),
        1 => SpacePayloads.Member(token, LogPayloads.Create(token)),
        2 => SpacePayloads.Seal,
        _ => Sale(target, token, requiresStock: random.Next(2) == 0),
    };

    public override OrderedDictionary<string, Literal> Read(ReplicatedObject target, DagVersion at) =>
        new() { [""] = ToItem((SpaceSnapshot)new SpaceMessages.Read(MembersOf(target, at)).Answer(target, at)) };

    public override StoredItemChange ToItemChange(IProposedChange change) =>
        new("", ToItem(((ProposedTransaction)change).Preview.Before), ToItem(((ProposedTransaction)change).Preview.After));

    public override bool IsFailedPrecondition(string reason) => reason.Contains(Stock, StringComparison.Ordinal);

    // A sale that the log has twice must still take one part only. The server's own additions can be lost.
    public override string? FindWrongTotal(OrderedDictionary<string, Literal> items)
    {
        var space = (Literal.Map)items[""];
        int stock = int.Parse($"{space[Stock]}".Trim('"'), CultureInfo.InvariantCulture);
        int sales = $"{space[Sales]}".Split('"').Where(text => text.StartsWith("[d", StringComparison.Ordinal)).Distinct().Count();
        int added = stock + sales - InitialStock;
        return added < 0 || added > _restocked ? $"the stock is {stock} after {sales} sales" : null;
    }

    private static Literal.Map Sale(ReplicatedObject target, string token, bool requiresStock) => SpacePayloads.Transact(
        requiresStock ? [SpacePayloads.Condition(IdOf(target, Stock), "atLeast", "1")] : [],
        [(IdOf(target, Stock), CounterPayloads.Add(-1)), (IdOf(target, Sales), LogPayloads.Append(token))],
        isReviewed: false);

    private static Literal.Map ToItem(SpaceSnapshot snapshot) =>
        Literal.Map.Of([.. snapshot.Members.Select(member => (member.Name, snapshot.ValueOf(member)!))]);

    private static string IdOf(ReplicatedObject target, string name) =>
        $"{MembersOf(target, target.Scope.Log.FrontierVersion).Single(member => member.Name == name).Id}";

    private static IReadOnlyList<SpaceMember> MembersOf(ReplicatedObject target, DagVersion at) =>
        (IReadOnlyList<SpaceMember>)new SpaceMessages.GetMembers().Answer(target, at);

    private const string Stock = "stock", Sales = "sales";
    private const int InitialStock = 12;
}
