namespace Hhs.Model;

/// <summary>Parses the frozen subset of CEL by recursive descent, and refuses the rest of CEL by name.</summary>
/// <remarks>
/// The set of accepted texts is part of the format. The parser reads the newest one, and notes in its context which format a text needs.
/// Source: docs/reference/rules.md#the-language.
/// </remarks>
internal sealed class RuleParser
{
    /// <summary>The length of an expression in code points. A longer one is malformed.</summary>
    public const int CharactersMax = 2048;

    /// <summary>
    /// The nesting of an expression. Parentheses, brackets, arguments, the operand of a prefix, the branches of <c>?:</c>
    /// and a name of <c>let</c> each open a level. A deeper expression is malformed.
    /// A chain such as <c>a + b + c</c> or <c>a.b.c</c> opens none, because it is parsed and evaluated in a loop.
    /// </summary>
    public const int DepthMax = 32;

    private readonly RuleLexer _tokens;
    private readonly RuleContext _context;
    private readonly List<string> _variables = [];
    private int _depth, _deepest;
    private RejectCode _code = RejectCode.Malformed;

    private RuleParser(string text, RuleContext context, int depth) => (_tokens, _context, _depth, _deepest) = (new(text), context, depth, depth);

    /// <summary>Parses a well-formed string, whose top is at the given depth. Returns null if it is no expression of the subset.</summary>
    public static ParsedRule? TryParse(string text, RuleContext context, int depth, out Reject why)
    {
        if (CodePoints.Count(text) > CharactersMax)
        {
            why = new(RejectCode.OverLimit, $"column {CharactersMax + 1}: an expression has at most {CharactersMax} characters");
            return null;
        }

        var parser = new RuleParser(text, context, depth);
        parser._tokens.Take();
        var expression = parser.Conditional();
        if (parser._tokens.Next.Kind != RuleTokenKind.End) parser.FailExpecting("an operator");
        why = parser._tokens.Mistake is { } mistake ? new(parser._code, mistake) : default;
        return parser._tokens.Mistake is null ? new(expression.Finish(), parser._deepest - depth) : null;
    }

    /// <summary>Returns true for a word that has a meaning of its own, so that <c>let</c> cannot define it.</summary>
    public static bool IsTaken(string word) => Names.Contains(word) || Reserved.Contains(word) || Keywords.Contains(word);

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
        bool isState = chain.IsState;
        while (_tokens.Next.Text is "." or "[")
        {
            var sign = _tokens.Take();
            if (sign.Text == "[")
            {
                chain.Then(new(RuleOperator.Index, "[]", sign.Column, Enclosed("]").Finish()));
                continue;
            }
            var word = Word("a property");
            chain.Then(Skip("(") ? Method(chain, word) : new(RuleOperator.Index, ".", word.Column, Constant(RuleValue.Of(word.Text)).Finish()));
        }
        if (isState) _context.ReadMaps.Add(chain.FirstKey);
        return chain;
    }

    private RuleOperation Method(Chain receiver, RuleToken name)
    {
        RuleOperator? kind = name.Text switch
        {
            "all" => RuleOperator.All,
            "contains" => RuleOperator.Contains,
            "endsWith" => RuleOperator.EndsWith,
            "exists" => RuleOperator.Exists,
            "filter" => SinceFormat2(RuleOperator.Filter),
            "map" => SinceFormat2(RuleOperator.Map),
            "size" => RuleOperator.Size,
            "startsWith" => RuleOperator.StartsWith,
            "sum" => SinceFormat2(RuleOperator.Sum),
            "where" => SinceFormat2(RuleOperator.Where),
            _ => null,
        };
        var operation = new RuleOperation(kind ?? default, name.Text, name.Column);
        if (kind is null) FailUnsupported(name);
        else if (kind is RuleOperator.Size or RuleOperator.Sum) Expect(")");
        else if (kind is RuleOperator.Where) return Where(receiver, operation);
        else return operation with { Right = (operation.IsLoop ? VariableAndBody() : Enclosed(")")).Finish() };
        return operation;
    }

    // The text must tell the map and the property, because each such pair gets an index.
    private RuleOperation Where(Chain receiver, RuleOperation operation)
    {
        string? map = receiver.MapName;
        if (map is null) _tokens.Fail(operation.Column, "'where' follows old.Map or new.Map: for a list, write 'filter'");
        string field = Quoted("a property");
        Expect(",");
        if (map is not null) _context.Searched.Add((map, field));
        return operation with { Field = field, Right = Enclosed(")").Finish() };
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
        return Skip("(") ? Function(word) : Named(word);
    }

    private Chain Function(RuleToken name)
    {
        switch (name.Text)
        {
            case "decimal": return Literal(RuleKind.Decimal, RuleDecimals.Read, $"'12.50', with {RuleDecimals.LimitsText}");
            case "duration": return Literal(RuleKind.Duration, text => RuleTimes.ReadDuration(text), "'1h30m', in whole h, m, s and ms");
            case "int": return Call(SinceFormat2(RuleOperator.ToInt));
            case "size": return Call(RuleOperator.Size);
            case "string": return Call(SinceFormat2(RuleOperator.ToText));
            case "timestamp": return Literal(RuleKind.Time, text => RuleTimes.Read(text), "'2027-03-01T18:00:00Z' or '2027-03-01T19:00:00+01:00'");
        }
        FailUnsupported(name);
        return Constant(RuleValue.Null);

        Chain Call(RuleOperator kind) => Enclosed(")").Then(new(kind, name.Text, name.Column));
    }

    private Chain Literal(RuleKind kind, Func<string, long?> read, string example)
    {
        int column = _tokens.Next.Column;
        string text = Quoted(RuleValue.Describe(kind));
        long? value = read(text);
        if (value is null) _tokens.Fail(column, $"'{Reject.Excerpt(text)}' is not {RuleValue.Describe(kind)}: write it like {example}");
        Expect(")");
        return SinceFormat2(Constant(RuleValue.Of(kind, value ?? 0)));
    }

    private Chain Named(RuleToken word)
    {
        if (_variables.LastIndexOf(word.Text) is >= 0 and int slot) return new(new RuleOperand.Variable(_variables.Count - slot));
        if (word.Text == "now") return SinceFormat2(new Chain(new RuleOperand.Name(RuleName.Now, word.Column)));
        if (Array.IndexOf(Names, word.Text) is >= 0 and int name) return new(new RuleOperand.Name((RuleName)name, word.Column));
        if (_context.Defines(word.Text)) return Nested(() => Let(word));
        string advice = RuleAdvice.ForName(word.Text) ?? $": the names are {string.Join(", ", Names.Concat(_context.Names))}";
        _tokens.Fail(word.Column, $"the name '{Reject.Excerpt(word.Text)}' is unknown{advice}");
        return Constant(RuleValue.Null);
    }

    private Chain Let(RuleToken name)
    {
        if (_context.Parse(name.Text, _depth, out var why) is not var (expression, depth))
        {
            _code = why.Code;
            _tokens.Fail(name.Column, $"in '{name.Text}', {why.Detail}");
            return Constant(RuleValue.Null);
        }
        Reach(_depth + depth, name.Column);

        // A name costs no step, so the evaluator must not follow a chain of names that only stand for each other.
        if (expression is { First: RuleOperand.Let other, Operations: [] }) return new(other with { Column = name.Column });
        return new(new RuleOperand.Let(name.Text, expression, name.Column));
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
        if (_tokens.Mistake is null) Reach(++_depth, _tokens.Next.Column);
        if (_tokens.Mistake is not null) return Constant(RuleValue.Null);
        var inner = parse();
        if (_tokens.Mistake is null) _depth--;
        return inner;
    }

    private void Reach(int depth, int column)
    {
        _deepest = Math.Max(_deepest, depth);
        if (depth <= DepthMax) return;
        _code = RejectCode.OverLimit;
        _tokens.Fail(column, $"an expression nests at most {DepthMax} deep");
    }

    private T SinceFormat2<T>(T syntax)
    {
        _context.Format = 2;
        return syntax;
    }

    private RuleToken Word(string expected)
    {
        if (_tokens.Next.Kind != RuleTokenKind.Word || Keywords.Contains(_tokens.Next.Text)) FailExpecting(expected);
        return _tokens.Take();
    }

    private string Quoted(string expected)
    {
        if (_tokens.Next.Value.Kind == RuleKind.String) return _tokens.Take().Value.Text;
        FailExpecting($"{expected} in quotes");
        return "";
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

        /// <summary>The map that the expression so far names as <c>old.Map</c> or <c>new.Map</c>, or null.</summary>
        public string? MapName => MapNamedBy(first, _operations);

        /// <summary>True if the expression so far is only <c>old</c>, <c>new</c> or <c>net</c>.</summary>
        public bool IsState => (first, _operations) is (RuleOperand.Name { Which: RuleName.Old or RuleName.New or RuleName.Net }, []);

        /// <summary>The string literal that the first operation selects, or null.</summary>
        public string? FirstKey => _operations is [{ Operator: RuleOperator.Index, Right: var key }, ..] ? key!.AsText : null;

        public Chain Then(RuleOperation operation)
        {
            _operations.Add(operation);
            return this;
        }

        public RuleExpression Finish() => new(first, [.. _operations]);

        private static string? MapNamedBy(RuleOperand operand, IReadOnlyList<RuleOperation> operations) => (operand, operations) switch
        {
            (RuleOperand.Let name, []) => MapNamedBy(name.Expression.First, name.Expression.Operations),
            (RuleOperand.Name { Which: RuleName.Old or RuleName.New }, [{ Operator: RuleOperator.Index, Right: var key }]) => key!.AsText,
            _ => null,
        };
    }

    // In the order of RuleName.
    private static readonly string[] Names = ["author", "right", "links", "key", "before", "after", "changed", "old", "new", "net", "now"];

    private static readonly string[] Keywords = ["true", "false", "null", "in"];

    // CEL allows these as properties, but not as variables.
    private static readonly string[] Reserved =
    [
        "as", "break", "const", "continue", "else", "for", "function", "if", "import", "let", "loop", "namespace", "package", "return", "var", "void", "while",
    ];
}
