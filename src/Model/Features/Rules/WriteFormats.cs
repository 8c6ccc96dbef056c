using System.Globalization;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;

namespace Hhs.Model;

/// <summary>The formats of a group's writes. They have no author or signature, because the encryption around them has both.</summary>
/// <remarks>Source: docs/protocol/groups.md#the-json-of-a-transaction.</remarks>
internal static class WriteFormats
{
    public static readonly Func<Literal, bool> MapName = PayloadFormat.Text(1, SpaceFormats.NameUnitsMax);

    private static readonly Func<Literal, bool> Key = PayloadFormat.Text(1, RecordPayloads.NameUnitsMax - 1);
    private static readonly Func<Literal, bool> IsText = literal => literal is Literal.String;

    private static readonly PayloadFormat Operation = new(("member", true, MapName), ("payload", true, literal => literal is Literal.Map));

    private static readonly PayloadFormat Rules = Entry(("text", true, IsText), ("key", false, Key), ("was", false, PayloadFormat.Hash));

    private static readonly PayloadFormat Transact = Entry(
        ("require", true, PayloadFormat.ArrayOf(PayloadFormat.Anything, Limits.TransactionConditionsMax)),
        ("ops", true, PayloadFormat.ArrayOf(Operation.Accepts, Limits.TransactionOperationsMax)),
        ("onConflict", true, literal => literal is Literal.String { Value: "void" or "review" }));

    private static readonly PayloadFormat Resolve = Entry(
        ("transaction", true, PayloadFormat.Hash),
        ("how", true, literal => literal is Literal.String { Value: "retry" or "dismiss" }));

    private static readonly PayloadFormat Text = TextOperation.FormatWith(Key, RuleBook.NameCharactersMax);
    private static readonly PayloadFormat Delete = new(("action", true, IsText), ("key", true, Key));
    private static readonly PayloadFormat Write = WithValue(PayloadFormat.Anything, ("was", false, literal => literal is Literal.Map));
    private static readonly PayloadFormat Increment = WithValue(ItemMap.IsAmount);

    public static readonly Reject OtherAction = new(RejectCode.InvalidOperation, "a write to a group has the action transact or rules");

    /// <summary>Returns the reason why a payload is not a write, or null. Operations and conditions are checked separately.</summary>
    public static Reject? CheckEntry(Literal.Map payload) => CheckCounts(payload) ?? Check(payload, payload.Text("action") switch
    {
        "rules" => Rules,
        "transact" => Transact,
        "resolve" => Resolve,
        _ => null,
    }, "a write is transact, resolve or rules, with no field missing, unknown or out of bounds");

    public static Reject? CheckOperation(Literal.Map operation) =>
        TextOperation.IsText(operation) ? CheckText(operation) : CheckOnItem(operation) ?? ItemConflicts.Check(operation);

    private static Reject? CheckOnItem(Literal.Map operation) => Check(operation, operation.Text("action") switch
    {
        "put" or "update" => Write,
        "increment" => Increment,
        "delete" or HistoryRecorder.EraseAction => Delete,
        _ => null,
    }, "an operation is put or update with a key and an object, increment with a key and ints or decimals, or delete with a key");

    /// <summary>Returns the lowest format of a group that has a well-formed operation.</summary>
    public static int FormatOf(Literal.Map operation) => operation.Text("action") switch
    {
        "put" or "update" or "delete" when !operation.Has("was") => 1,
        "increment" when ((Literal.Map)operation["value"]!).Entries.ToArray().All(amount => ItemMap.IsWhole(amount.Value)) => 1,
        _ => 2,
    };

    private static Reject? CheckText(Literal.Map operation)
    {
        const string Expected = "a text operation has a key, a field, an id, and at least one insert or deletion, with ascending ids from 1 to 10^15 - 1";
        return Check(operation, Text, Expected) ?? (TextOperation.Read(operation).IsOrdered() ? null : new(RejectCode.InvalidOperation, Expected));
    }

    // The format refuses these too, but an app's own transaction can exceed them, and its developer needs more than the grammar.
    private static Reject? CheckCounts(Literal.Map payload) => (payload["ops"], payload["require"]) switch
    {
        (Literal.Array { Items.Length: > Limits.TransactionOperationsMax }, _) => TooMany(Limits.TransactionOperationsMax, "operations"),
        (_, Literal.Array { Items.Length: > Limits.TransactionConditionsMax }) => TooMany(Limits.TransactionConditionsMax, "conditions"),
        _ => null,
    };

    private static Reject TooMany(int most, string parts) =>
        new(RejectCode.InvalidOperation, string.Create(CultureInfo.InvariantCulture, $"a transaction has at most {most:N0} {parts}: split it"));

    private static Reject? Check(Literal.Map payload, PayloadFormat? format, string expected) =>
        format?.Accepts(payload) == true ? null : new(RejectCode.InvalidOperation, format?.ErrorMessage(payload, expected) ?? expected);

    /// <summary>Returns the format of a write with these fields.</summary>
    public static PayloadFormat Entry(params (string, bool, Func<Literal, bool>)[] fields) =>
        new([("action", true, IsText), .. fields, (GuardedObject.Nonce, false, PayloadFormat.Text(GuardedObject.NonceUnitsMax))]);

    private static PayloadFormat WithValue(Func<Literal, bool> property, params (string, bool, Func<Literal, bool>)[] more) =>
        new([("action", true, IsText), ("key", true, Key), ("value", true, PayloadFormat.MapOf(property, RecordPayloads.FieldsMax)), .. more]);
}
