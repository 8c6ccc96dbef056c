namespace Hhs.Model;

/// <summary>A parsed expression: a first operand, and the operations that apply to it from left to right.</summary>
/// <remarks>
/// <c>a.b + c == d</c> is the operand <c>a</c> with three operations. The syntax tree's left edge is a list, so a long chain needs no recursion.
/// Columns count code points from 1.
/// </remarks>
internal sealed record RuleExpression(RuleOperand First, RuleOperation[] Operations);

/// <summary>The operand with which an expression begins.</summary>
internal abstract record RuleOperand
{
    private RuleOperand() { }

    public sealed record Constant(RuleValue Value) : RuleOperand;

    public sealed record List(RuleExpression[] Items, int Column) : RuleOperand;

    public sealed record Name(RuleName Which, int Column) : RuleOperand;

    /// <summary>The variable of an enclosing <c>all</c> or <c>exists</c>. The outermost one has slot 0.</summary>
    public sealed record Variable(int Slot) : RuleOperand;
}

/// <summary>An operation on the value so far.</summary>
/// <param name="Operator">The kind of operation.</param>
/// <param name="Text">The sign or function as written, for messages.</param>
/// <param name="Column">The place of the sign or function, for messages.</param>
/// <param name="Right">The second operand, the body of <c>all</c> or <c>exists</c>, or the first branch of <c>?:</c>.</param>
/// <param name="Otherwise">The second branch of <c>?:</c>.</param>
internal sealed record RuleOperation(RuleOperator Operator, string Text, int Column, RuleExpression? Right = null, RuleExpression? Otherwise = null);

internal enum RuleOperator
{
    Choose, Or, And, Not, All, Exists,
    Equal, NotEqual, Less, LessOrEqual, Greater, GreaterOrEqual, In,
    Add, Subtract, Multiply, Divide, Remainder,
    Index, Size, StartsWith, EndsWith, Contains,
}

/// <summary>The names that a rule can read.</summary>
internal enum RuleName { Author, Right, Links, Key, Before, After, Changed, Old, New, Net }

/// <summary>Gives the names their values.</summary>
internal interface IRuleScope
{
    RuleValue ValueOf(RuleName name);
}
