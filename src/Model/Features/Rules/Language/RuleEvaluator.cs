using System.Diagnostics;

namespace Hhs.Model;

/// <summary>Evaluates the rules of one transaction or amendment, and counts their steps.</summary>
/// <remarks>
/// The count decides verdicts, so it is part of the format and never changes. Each evaluated node of the syntax tree costs one step.
/// An operator also pays for the size of its operands before it works on them, so the steps bound time and memory.
/// Errors are values, as in CEL. An instance belongs to one thread. Source: docs/protocol/rules.md#steps.
/// </remarks>
internal sealed class RuleEvaluator(IRuleScope scope, int stepsBefore = 0)
{
    /// <summary>The steps of all rules of one transaction or amendment. With more, it is void.</summary>
    public const int StepsMax = 100_000;

    private List<RuleValue>? _variables;

    /// <summary>The steps so far. The count stops at one more than <see cref="StepsMax"/>.</summary>
    public int Steps { get; private set; } = stepsBefore;

    /// <summary>True if the steps are used up. The last result then means nothing.</summary>
    public bool IsExhausted => Steps > StepsMax;

    public RuleValue Evaluate(RuleExpression expression)
    {
        // Each operation is a node above the first operand, so it is entered even if that operand fails. A name of `let` costs only its expression.
        int operandSteps = expression.First is RuleOperand.Let ? 0 : 1;
        if (!Pay(operandSteps + expression.Operations.Length)) return Exhausted;
        var value = ValueOf(expression.First);
        foreach (var operation in expression.Operations) value = Apply(operation, value).At(operation.Column);
        return value;
    }

    private RuleValue ValueOf(RuleOperand operand) => operand switch
    {
        RuleOperand.Constant constant => constant.Value,
        RuleOperand.Name name => scope.ValueOf(name.Which).At(name.Column),
        RuleOperand.Variable variable => _variables![^variable.Distance],
        RuleOperand.Let name => Evaluate(name.Expression).MovedTo(name.Column),
        RuleOperand.List list => MakeList(list.Items).At(list.Column),
        _ => throw new UnreachableException(),
    };

    private RuleValue Apply(RuleOperation operation, RuleValue left) => operation.Operator switch
    {
        RuleOperator.And => Connect(operation, left, decisive: false),
        RuleOperator.Or => Connect(operation, left, decisive: true),
        _ when left.IsError => left,
        RuleOperator.Not or RuleOperator.Choose when left.Kind != RuleKind.Bool => AsTruth(operation, left),
        RuleOperator.Not => RuleValue.Of(left.Is(false)),
        RuleOperator.Choose => Evaluate(left.Is(true) ? operation.Right! : operation.Otherwise!),
        _ when operation.IsLoop && left.Kind != RuleKind.List => RuleValue.Error($"'{operation.Text}' needs a list, not {RuleValue.Describe(left.Kind)}"),
        RuleOperator.All => Quantify(operation, left, decisive: false),
        RuleOperator.Exists => Quantify(operation, left, decisive: true),
        RuleOperator.Filter => Filter(operation, left),
        RuleOperator.Map => Map(operation, left),
        RuleOperator.Where => Where(operation, (IRuleItems)left.Lookup),
        _ => PayAndApply(operation, left, operation.Right is null ? RuleValue.Null : Evaluate(operation.Right)),
    };

    // As in CEL, a decisive operand wins over an error on either side.
    private RuleValue Connect(RuleOperation operation, RuleValue left, bool decisive)
    {
        if (left.Is(decisive)) return left;
        var right = Evaluate(operation.Right!);
        return AsTruth(operation, right.Is(decisive) || left.Kind == RuleKind.Bool ? right : left);
    }

    private RuleValue Quantify(RuleOperation operation, RuleValue list, bool decisive)
    {
        var result = RuleValue.Of(!decisive);
        for (int i = 0; i < list.Count && !result.Is(decisive) && !IsExhausted; i++)
        {
            var next = EvaluateBody(operation, list[i]);
            if (next.Is(decisive) || result.Kind == RuleKind.Bool) result = next;
        }
        return AsTruth(operation, result);
    }

    private RuleValue Filter(RuleOperation operation, RuleValue list)
    {
        List<RuleValue> kept = [];
        for (int i = 0; i < list.Count; i++)
        {
            var item = list[i];
            var isKept = AsTruth(operation, EvaluateBody(operation, item));
            if (isKept.IsError) return isKept;
            if (isKept.Is(true)) kept.Add(item);
        }
        return RuleValue.Of(kept.ToArray());
    }

    // Each result pays for its size, so that a short rule cannot build a huge or deep value from shared parts.
    private RuleValue Map(RuleOperation operation, RuleValue list)
    {
        List<RuleValue> results = [];
        for (int i = 0; i < list.Count; i++)
        {
            var result = EvaluateBody(operation, list[i]);
            if (result.IsError) return result;
            if (result.Kind == RuleKind.Table) return NoLookup;
            if (!PayFor(result)) return Exhausted;
            results.Add(result);
        }
        return RuleValue.Of(results.ToArray());
    }

    private RuleValue EvaluateBody(RuleOperation loop, RuleValue item)
    {
        var variables = _variables ??= [];
        variables.Add(item);
        var result = Evaluate(loop.Right!);
        variables.RemoveAt(variables.Count - 1);
        return result;
    }

    private RuleValue Where(RuleOperation operation, IRuleItems items)
    {
        var value = Evaluate(operation.Right!);
        if (value.IsError) return value;
        var found = items.Where(operation.Field!, value);
        return found.IsError || Pay(found.Count) ? found : Exhausted;
    }

    private RuleValue PayAndApply(RuleOperation operation, RuleValue left, RuleValue right)
    {
        if (right.IsError) return right;

        // A lookup pays only for its key.
        var (first, second) = operation.Operator switch
        {
            RuleOperator.Index => (right, RuleValue.Null),
            RuleOperator.Size when left.Kind == RuleKind.List && scope.Format > 1 => (RuleValue.Null, RuleValue.Null),
            RuleOperator.In when right.Kind is RuleKind.Map or RuleKind.Table => (left, RuleValue.Null),
            _ => (left, right),
        };
        if (first.Kind == RuleKind.Table || second.Kind == RuleKind.Table) return NoLookup;
        if (!PayFor(first) || !PayFor(second)) return Exhausted;

        // Format 1 computes only with ints.
        bool hasDecimal = left.Kind == RuleKind.Decimal || right.Kind == RuleKind.Decimal;
        if (scope.Format == 1 && operation.IsArithmetic && hasDecimal) return RuleOperators.Mismatch(operation, left, right);
        return RuleOperators.Apply(operation, left, right);
    }

    private RuleValue MakeList(RuleExpression[] expressions)
    {
        // The list grows with its paid items, because a long one that fails at its first item costs only a few steps.
        var items = new RuleValue[Math.Min(expressions.Length, ShortList)];
        bool hasTable = false;
        for (int i = 0; i < expressions.Length; i++)
        {
            var item = Evaluate(expressions[i]);
            if (item.IsError) return item;
            if (i == items.Length) Array.Resize(ref items, Math.Min(expressions.Length, 2 * i));
            items[i] = item;
            hasTable |= item.Kind == RuleKind.Table;
        }
        if (hasTable) return NoLookup;
        foreach (var item in items)
        {
            if (!PayFor(item)) return Exhausted;
        }
        return RuleValue.Of(items);
    }

    // Pays for the size of a value. It stops when the steps are used up, so measuring is bounded too.
    private bool PayFor(RuleValue value) => value.Kind switch
    {
        RuleKind.String => Pay(value.Text.Length / UnitsPerStep),
        RuleKind.List => PayForItems(value),
        RuleKind.Map => PayForEntries(value.Map),
        _ => !IsExhausted,
    };

    private bool PayForItems(RuleValue list)
    {
        for (int i = 0; i < list.Count; i++)
        {
            if (!Pay(1) || !PayFor(list[i])) return false;
        }
        return true;
    }

    private bool PayForEntries(RuleMap map)
    {
        foreach (string key in map.Keys)
        {
            if (!Pay(1 + (key.Length / UnitsPerStep)) || !PayFor(map.Find(key)!.Value)) return false;
        }
        return true;
    }

    private bool Pay(int steps)
    {
        Steps = Math.Min(Steps + steps, StepsMax + 1);
        return !IsExhausted;
    }

    private static RuleValue AsTruth(RuleOperation operation, RuleValue value) => value.Kind is RuleKind.Bool or RuleKind.Error
        ? value
        : RuleValue.Error($"'{operation.Text}' needs true or false, not {RuleValue.Describe(value.Kind)}");

    private static RuleValue Exhausted => RuleValue.Error("too many steps");

    private static RuleValue NoLookup => RuleValue.Error("a whole map allows only [key], 'in' and 'where'");

    private const int UnitsPerStep = 64;
    private const int ShortList = 8;
}
