namespace Hhs.Model;

/// <summary>Parses the frozen subset of CEL by recursive descent, and refuses the rest of CEL by name.</summary>
/// <remarks>The set of accepted texts is part of the format, and never changes. Source: docs/reference/rules.md#the-language.</remarks>
internal sealed class RuleParser
{
    /// <summary>The length of an expression in code points. A longer one is malformed.</summary>
    public const int CharactersMax = 2048;

    /// <summary>
    /// The nesting of an expression. Parentheses, brackets, arguments, the operand of a prefix and the branches of <c>?:</c> each open a level.
    /// A chain such as <c>a + b + c</c> or <c>a.b.c</c> opens none, because it is parsed and evaluated in a loop. A deeper expression is malformed.
    /// </summary>
    public const int DepthMax = 32;

    private readonly RuleLexer _tokens;
    private readonly List<string> _variables = [];
    private int _depth;

    private RuleParser(string text) => _tokens = new(text);

    /// <summary>Parses a well-formed string. Returns null if it is no expression of the subset.</summary>
    public static RuleExpression? TryParse(string text, out Reject why)
    {
        if (CodePoints.Count(text) > CharactersMax)
        {
            why = new(RejectCode.OverLimit, $"column {CharactersMax + 1}: an expression has at most {CharactersMax} characters");
            return null;
        }

        var parser = new RuleParser(text);
        parser._tokens.Take();
        var expression = parser.Conditional();
        if (parser._tokens.Next.Kind != RuleTokenKind.End) parser.FailExpecting("an operator");
        why = parser._tokens.Mistake is { } mistake ? new(parser._depth > DepthMax ? RejectCode.OverLimit : RejectCode.Malformed, mistake) : default;
        return parser._tokens.Mistake is null ? expression.Finish() : null;
    }

    /// <summary>The spelling of a name.</summary>
    public static string TextOf(RuleName name) => Names[(int)name];

    private Chain Conditional()
    {
        var test = Binary(0);
        if (_tokens.Next.Text != "?") return test;
        var sign = _tokens.Take();
        var then = Nested(() => Binary(0));
        Expect(":");
        return test.Then(new(RuleOperator.Choose, "?:", sign.Column, then.Finish(), Nested(Conditional).Finish()));
    }

    private Chain Binary(int lowestLevel)
    {
        var left = Unary();
        while (BinaryOperator(_tokens.Next.Text) is var (level, kind) && level >= lowestLevel)
        {
            var sign = _tokens.Take();
            left.Then(new(kind, sign.Text, sign.Column, Binary(level + 1).Finish()));
        }
        return left;
    }

    private Chain Unary()
    {
        if (_tokens.Next.Text is not ("!" or "-")) return Selections(Operand());
        var sign = _tokens.Take();
        var operand = Nested(Unary);
        return sign.Text == "!"
            ? operand.Then(new(RuleOperator.Not, "!", sign.Column))
            : Constant(RuleValue.Of(0)).Then(new(RuleOperator.Subtract, "-", sign.Column, operand.Finish()));
    }

    private Chain Selections(Chain chain)
    {
        while (_tokens.Next.Text is "." or "[")
        {
            var sign = _tokens.Take();
            if (sign.Text == "[")
            {
                chain.Then(new(RuleOperator.Index, "[]", sign.Column, Enclosed("]").Finish()));
                continue;
            }
            var word = Word("a property");
            chain.Then(Skip("(") ? Method(word) : new(RuleOperator.Index, ".", word.Column, Constant(RuleValue.Of(word.Text)).Finish()));
        }
        return chain;
    }

    private RuleOperation Method(RuleToken name)
    {
        RuleOperator? kind = name.Text switch
        {
            "all" => RuleOperator.All,
            "contains" => RuleOperator.Contains,
            "endsWith" => RuleOperator.EndsWith,
            "exists" => RuleOperator.Exists,
            "size" => RuleOperator.Size,
            "startsWith" => RuleOperator.StartsWith,
            _ => null,
        };
        if (kind is null) FailUnsupported(name);
        if (kind is RuleOperator.Size) Expect(")");
        var argument = kind switch
        {
            null or RuleOperator.Size => null,
            RuleOperator.All or RuleOperator.Exists => VariableAndBody(),
            _ => Enclosed(")"),
        };
        return new(kind ?? default, name.Text, name.Column, argument?.Finish());
    }

    private Chain VariableAndBody()
    {
        var variable = Word("a variable");
        if (Reserved.Contains(variable.Text)) _tokens.Fail(variable.Column, $"'{variable.Text}' is a reserved word");
        Expect(",");
        _variables.Add(variable.Text);
        var body = Enclosed(")");
        _variables.RemoveAt(_variables.Count - 1);
        return body;
    }

    private Chain Operand()
    {
        var token = _tokens.Next;
        if (token.Kind == RuleTokenKind.Constant) return Constant(_tokens.Take().Value);
        if (Skip("(")) return Enclosed(")");
        if (Skip("[")) return List(token.Column);
        if (Skip("true") || Skip("false")) return Constant(RuleValue.Of(token.Text == "true"));
        if (Skip("null")) return Constant(RuleValue.Null);
        if (token.Text == ".") _tokens.Fail(token.Column, "a name with a leading dot is not supported");

        var word = Word("a value");
        if (!Skip("(")) return Named(word);
        if (word.Text != "size") FailUnsupported(word);
        return Enclosed(")").Then(new(RuleOperator.Size, word.Text, word.Column));
    }

    private Chain Named(RuleToken word)
    {
        if (_variables.LastIndexOf(word.Text) is >= 0 and int slot) return new(new RuleOperand.Variable(slot));
        if (Array.IndexOf(Names, word.Text) is >= 0 and int name) return new(new RuleOperand.Name((RuleName)name, word.Column));
        string advice = RuleAdvice.ForName(word.Text) ?? $": the names are {string.Join(", ", Names)}";
        _tokens.Fail(word.Column, $"the name '{Reject.Excerpt(word.Text)}' is unknown{advice}");
        return Constant(RuleValue.Null);
    }

    private Chain List(int column)
    {
        List<RuleExpression> items = [];
        while (_tokens.Next.Text != "]")
        {
            items.Add(Nested(Conditional).Finish());
            if (!Skip(",")) break;
        }
        Expect("]");
        return new(new RuleOperand.List([.. items], column));
    }

    private Chain Enclosed(string closing)
    {
        var inner = Nested(Conditional);
        Expect(closing);
        return inner;
    }

    // Each recursion of the parser and the evaluator passes through here, apart from the five levels of precedence.
    private Chain Nested(Func<Chain> parse)
    {
        if (_tokens.Mistake is null && ++_depth > DepthMax) _tokens.Fail(_tokens.Next.Column, $"an expression nests at most {DepthMax} deep");
        if (_tokens.Mistake is not null) return Constant(RuleValue.Null);
        var inner = parse();
        if (_tokens.Mistake is null) _depth--;
        return inner;
    }

    private RuleToken Word(string expected)
    {
        if (_tokens.Next is not { Kind: RuleTokenKind.Word, Text: not ("true" or "false" or "null" or "in") }) FailExpecting(expected);
        return _tokens.Take();
    }

    private bool Skip(string text)
    {
        if (_tokens.Next.Text != text) return false;
        _tokens.Take();
        return true;
    }

    private void Expect(string text)
    {
        if (!Skip(text)) FailExpecting($"'{text}'");
    }

    private void FailExpecting(string expected)
    {
        string found = _tokens.Next.Kind == RuleTokenKind.End ? "the end" : $"'{Reject.Excerpt(_tokens.Next.Text)}'";
        _tokens.Fail(_tokens.Next.Column, $"expected {expected}, but found {found}");
    }

    private void FailUnsupported(RuleToken function) =>
        _tokens.Fail(function.Column, $"'{Reject.Excerpt(function.Text)}' is not supported{RuleAdvice.ForFunction(function.Text)}");

    private static Chain Constant(RuleValue value) => new(new RuleOperand.Constant(value));

    private static (int Level, RuleOperator Kind)? BinaryOperator(string sign) => sign switch
    {
        "||" => (0, RuleOperator.Or),
        "&&" => (1, RuleOperator.And),
        "==" => (2, RuleOperator.Equal),
        "!=" => (2, RuleOperator.NotEqual),
        "<" => (2, RuleOperator.Less),
        "<=" => (2, RuleOperator.LessOrEqual),
        ">" => (2, RuleOperator.Greater),
        ">=" => (2, RuleOperator.GreaterOrEqual),
        "in" => (2, RuleOperator.In),
        "+" => (3, RuleOperator.Add),
        "-" => (3, RuleOperator.Subtract),
        "*" => (4, RuleOperator.Multiply),
        "/" => (4, RuleOperator.Divide),
        "%" => (4, RuleOperator.Remainder),
        _ => null,
    };

    /// <summary>An expression that can still grow to the right.</summary>
    private sealed class Chain(RuleOperand first)
    {
        private readonly List<RuleOperation> _operations = [];

        public Chain Then(RuleOperation operation)
        {
            _operations.Add(operation);
            return this;
        }

        public RuleExpression Finish() => new(first, [.. _operations]);
    }

    // In the order of RuleName.
    private static readonly string[] Names = ["author", "right", "links", "key", "before", "after", "changed", "old", "new", "net"];

    // CEL allows these as properties, but not as variables.
    private static readonly string[] Reserved =
    [
        "as", "break", "const", "continue", "else", "for", "function", "if", "import", "let", "loop", "namespace", "package", "return", "var", "void", "while",
    ];
}
