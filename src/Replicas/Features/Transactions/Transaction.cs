using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Set;
using Hhs.Replicas;

namespace Hhs.Actors.Spaces;

/// <summary>Specifies how a transaction is treated after it loses against a concurrent transaction.</summary>
public enum OnConflict
{
    /// <summary>The transaction is rolled back.</summary>
    Void,
    /// <summary>The transaction is rolled back, and stays in the review list until it is retried or dismissed.</summary>
    Review,
}

/// <summary>A transaction builder. It collects conditions, and operations that are applied in order and atomically if the conditions hold.</summary>
public sealed class Transaction
{
    private readonly List<Requirement> _require = [];
    private readonly List<SpaceOperation> _operations = [];

    /// <summary>The conditions that must hold.</summary>
    public IReadOnlyList<Requirement> Requirements => _require;

    /// <summary>The operations, in order.</summary>
    public IReadOnlyList<SpaceOperation> Operations => _operations;

    /// <summary>Adds conditions that must hold for the transaction to take effect.</summary>
    public Transaction Require(params IReadOnlyList<Requirement> conditions)
    {
        _require.AddRange(ArgumentChecks.CopyNotNull(conditions));
        return this;
    }

    /// <summary>Adds to a counter.</summary>
    public Transaction Increment(CounterMember counter, long amount = 1) => Do(counter, CounterPayloads.Add(amount));

    /// <summary>Subtracts from a counter.</summary>
    public Transaction Decrement(CounterMember counter, long amount = 1) => Do(counter, CounterPayloads.Add(checked(-amount)));

    /// <summary>Writes a register.</summary>
    public Transaction Set(RegisterMember register, Literal value) => Do(register, RegisterPayloads.Set(value));

    /// <summary>Removes the value of a register.</summary>
    public Transaction Clear(RegisterMember register) => Do(register, RegisterPayloads.Clear);

    /// <summary>Writes a field of a record.</summary>
    public Transaction Set(RecordMember record, FieldName field, Literal value) => Do(record, RecordPayloads.Set((field.Text, value)));

    /// <summary>Removes a field of a record.</summary>
    public Transaction Remove(RecordMember record, FieldName field) => Do(record, RecordPayloads.Remove(field.Text));

    /// <summary>Adds an element to a set.</summary>
    public Transaction Add(SetMember set, Literal element) => Do(set, SetPayloads.Add(element));

    /// <summary>Removes an element from a set.</summary>
    public Transaction Remove(SetMember set, Literal element) => Do(set, SetPayloads.Delete(CanonicalJson.Hash(ArgumentChecks.NotNull(element))));

    /// <summary>Adds elements to a grow-only set.</summary>
    public Transaction Add(GrowSetMember set, params IReadOnlyList<Literal> elements) => Do(set, GrowSetPayloads.Add(ArgumentChecks.CopyNotNull(elements)));

    /// <summary>Appends a record to a log.</summary>
    public Transaction Append(LogMember log, Literal value) => Do(log, LogPayloads.Append(value));

    /// <summary>Inserts into a text. The index refers to the text before the transaction, and -1 means the end.</summary>
    public Transaction Insert(TextMember text, int index, string inserted) => Do(WithIndices(text, "insert", index, inserted));

    /// <summary>Deletes a range of a text. The index refers to the text before the transaction.</summary>
    public Transaction Delete(TextMember text, int index, int count) => Do(WithIndices(text, "delete", index, count));

    /// <summary>Inserts into a list. The index refers to the list before the transaction, and -1 means the end.</summary>
    public Transaction Insert(ListMember list, int index, params IReadOnlyList<Literal> items) =>
        Do(WithIndices(list, "insert", [index, .. ArgumentChecks.CopyNotNull(items)]));

    /// <summary>Deletes a range of a list. The index refers to the list before the transaction.</summary>
    public Transaction Delete(ListMember list, int index, int count) => Do(WithIndices(list, "delete", index, count));

    /// <summary>Adds any operation on a member, given as a raw payload of the member's type.</summary>
    public Transaction Do(SpaceMember member, Literal.Map payload) => Do(SpaceOperation.Of(ArgumentChecks.NotNull(member).Id, ArgumentChecks.NotNull(payload)));

    /// <summary>Adds an operation on a member, given as one of the named operations of the member's type, such as <c>insert</c>.</summary>
    /// <param name="member">The member.</param>
    /// <param name="operation">The operation, from the type's description.</param>
    /// <param name="arguments">The operation's arguments.</param>
    /// <exception cref="ArgumentException">The arguments do not fit the operation.</exception>
    public Transaction Do(SpaceMember member, TypeOperation operation, params Literal[] arguments) =>
        ArgumentChecks.NotNull(operation).TakesIndexes ? Do(WithIndices(member, operation.Word, arguments))
            : operation.Make(ArgumentChecks.CopyNotNull(arguments)).Aggregate(this, (all, payload) => all.Do(member, payload));

    internal Transaction Do(SpaceOperation operation)
    {
        _operations.Add(operation);
        return this;
    }

    private static SpaceOperation WithIndices(SpaceMember member, string word, params Literal[] arguments) =>
        SpaceOperation.WithIndices(ArgumentChecks.NotNull(member).Id, word, ArgumentChecks.CopyNotNull(arguments));
}
