namespace Hhs.Model;

/// <summary>Finds mistakes in a well-formed rule before it is stored, by following which map or item each part of the expression stands for.</summary>
/// <remarks>It reports only parts that can never do what their author meant, and what <see cref="RuleTypes"/> finds. No verdict depends on it.</remarks>
internal sealed class RuleChecker(RuleBook book, string? map, string action, RuleFindings findings)
{
    private readonly List<Shape> _variables = [];
    private readonly Dictionary<string, Shape> _lets = new(StringComparer.Ordinal);
    private string _place = "";

    /// <param name="book">The rules.</param>
    /// <param name="undeclared">Receives the undeclared properties that the rules name, which are then no mistake. Null reports them.</param>
    public static RuleFindings Check(RuleBook book, List<NamedProperty>? undeclared = null)
    {
        var findings = new RuleFindings { Undeclared = undeclared };
        new RuleChecker(book, null, "amend", findings).Check(book.Amend);
        foreach (var (name, rules) in book.Maps)
        {
            new RuleChecker(book, name, "add", findings).Check(rules.Add);
            new RuleChecker(book, name, "edit", findings).Check(rules.Edit);
            new RuleChecker(book, name, "remove", findings).Check(rules.Remove);
            new RuleChecker(book, name, "check", findings).Check(rules.Check);
            foreach (string field in rules.Overwrite.Except(rules.FieldNames)) findings.AddUndeclared(new(name, field), $"{name}.overwrite: ");
        }
        return findings;
    }

    private void Check(Rule[]? rules)
    {
        foreach (var rule in rules ?? [])
        {
            _place = $"{RuleBook.PlaceOf(map is null ? action : $"{map}.{action}", rule.Reason)}, ";
            Follow(rule.Expression);
        }
    }

    private Shape Follow(RuleExpression? expression)
    {
        if (expression is null) return Unknown;
        var shape = expression.First switch
        {
            RuleOperand.Constant { Value.Kind: RuleKind.String } text => new(Form.Text, text.Value.Text, RuleKind.String),
            RuleOperand.Constant { Value.Kind: RuleKind.Null } => new(Form.Null),
            RuleOperand.Constant constant => OfKind(constant.Value.Kind),
            RuleOperand.Let name => FollowLet(name),
            RuleOperand.List list => ListOf([.. list.Items.Select(Follow)]),
            RuleOperand.Name name => ShapeOf(name),
            RuleOperand.Variable variable => _variables[^variable.Distance],
            _ => Unknown,
        };
        foreach (var operation in expression.Operations) shape = Follow(operation, shape);
        return shape;
    }

    private Shape Follow(RuleOperation operation, Shape left)
    {
        var right = operation.IsLoop ? FollowBody(operation.Right, left) : Follow(operation.Right);
        var otherwise = Follow(operation.Otherwise);
        if (operation.Operator == RuleOperator.Index) return Select(left, right.Form == Form.Text ? right.Name : null, operation.Column);
        if (operation.Operator == RuleOperator.Where) return Search(operation, left, right);
        Check(operation, left, right);
        CheckTypes(operation, left, right);
        return operation.Operator switch
        {
            RuleOperator.Choose => OfKind(RuleTypes.EitherOf(right.Kind, otherwise.Kind)),
            RuleOperator.Filter => Unknown with { Element = left.Element },
            RuleOperator.Map => Unknown with { Element = right },
            RuleOperator.Sum => OfKind(left.Element?.Kind),
            _ => OfKind(RuleTypes.ResultOf(operation, left.Kind, right.Kind)),
        };
    }

    // A name is followed once, because names that double each other would otherwise take forever.
    private Shape FollowLet(RuleOperand.Let name)
    {
        if (_lets.TryGetValue(name.Text, out var known)) return known;
        string outer = _place;
        _place += $"column {name.Column}: in '{name.Text}', ";
        var shape = _lets[name.Text] = Follow(name.Expression);
        _place = outer;
        return shape;
    }

    private Shape FollowBody(RuleExpression? body, Shape list)
    {
        _variables.Add(list.Element ?? Unknown);
        var shape = Follow(body);
        _variables.RemoveAt(_variables.Count - 1);
        return shape;
    }

    private Shape ShapeOf(RuleOperand.Name name) => (name.Which, action) switch
    {
        (RuleName.Changed or RuleName.New or RuleName.Net, "amend") => Report(name.Column, $"'{RuleParser.TextOf(name.Which)}' is not available in amend"),
        (RuleName.Before or RuleName.After, "amend") => new(Form.Plain, "the text of the rules"),
        (RuleName.Before, "add") => new(Form.Plain, "'before' is null in add, so it"),
        (RuleName.After, "remove") => new(Form.Plain, "'after' is null in remove, so it"),
        (RuleName.Before or RuleName.After, _) => new(Form.Item, map),
        (RuleName.Author or RuleName.Key, _) => new(Form.Plain, $"'{RuleParser.TextOf(name.Which)}' is a string, so it", RuleKind.String),
        (RuleName.Right, _) => new(Form.Right),
        (RuleName.Changed, _) => new(Form.Changed) { Element = new(Form.ChangedName) },
        (RuleName.Old or RuleName.New, _) => new(Form.Maps),
        (RuleName.Net, _) => new(Form.Net),
        (RuleName.Now, _) => new(Form.Now, Kind: RuleKind.Time),
        _ => Unknown,
    };

    // The key is null if it is not a constant string.
    private Shape Select(Shape from, string? key, int column) => from.Form switch
    {
        Form.Map => new(Form.FoundItem, from.Name),
        _ when key is null => from.Element ?? Unknown,
        Form.Plain or Form.NotText => Report(column, $"{from.Name} has no property '{Reject.Excerpt(key)}'"),
        Form.Maps or Form.Net when !book.Maps.ContainsKey(key) => Report(column, $"the map '{Reject.Excerpt(key)}' is not declared"),
        Form.Maps => new(Form.Map, key),
        Form.Net => new(Form.Totals, key),
        Form.Item or Form.FoundItem or Form.Totals when !book.Maps[from.Name!].Fields.ContainsKey(key) =>
            ReportUnknown(column, new(from.Name!, key, IsSummed: from.Form == Form.Totals)),
        Form.Totals when !book.Maps[from.Name!].SummedFieldNames.Contains(key) =>
            Report(column, $"'net' sums only int and decimal properties, and '{key}' is none"),
        Form.Item when book.Maps[from.Name!].IsText(key) => ShapeOf(key, book.Maps[from.Name!].Fields[key]) with { TextField = key },
        Form.Item or Form.FoundItem or Form.Totals => ShapeOf(key, book.Maps[from.Name!].Fields[key]),
        _ => Unknown,
    };

    private Shape Search(RuleOperation where, Shape searched, Shape value)
    {
        if (searched.Form != Form.Map) return Unknown;
        var item = new Shape(Form.FoundItem, searched.Name);
        var property = Select(item, where.Field, where.Column);
        if (property.Kind is RuleKind.Decimal or RuleKind.Double || value.Kind is RuleKind.Decimal or RuleKind.Double or RuleKind.Duration)
            ReportType(where.Column, "'where' searches only for an int, a bool, a time or a string");
        CheckConstants(where.Column, property, value);
        CheckTypes(where, property, value);
        return Unknown with { Element = item };
    }

    private static Shape ShapeOf(string property, FieldType type) => type.Kind switch
    {
        RuleKind.Map => new(Form.MapProperty),
        RuleKind.List => Unknown,
        _ => new(type.Kind is RuleKind.String or RuleKind.Time ? Form.Plain : Form.NotText, $"'{property}' is declared as {type.Name}, so it", type.Kind),
    };

    private static Shape ListOf(Shape[] items) => new(Form.List)
    {
        Items = items,
        Element = items.Length == 0 ? null : OfKind(items.Select(item => item.Kind).Aggregate(RuleTypes.EitherOf)),
    };

    private static Shape OfKind(RuleKind? kind) => new(Form.Unknown, Kind: kind);

    private void CheckTypes(RuleOperation operation, Shape left, Shape right)
    {
        bool isEquality = operation.Operator is RuleOperator.Equal or RuleOperator.NotEqual or RuleOperator.Where;
        string? mistake = operation.Operator switch
        {
            _ when isEquality && (left.Form == Form.Now || right.Form == Form.Now) =>
                "a writer cannot know 'now', which the sealer sets: compare it by '<' and '>'",
            RuleOperator.In => RuleTypes.FindMistake(operation, left.Kind, right.Element?.Kind),
            RuleOperator.Sum => RuleTypes.FindMistakeOfSum(left.Element?.Kind),
            _ => RuleTypes.FindMistake(operation, left.Kind, right.Kind),
        };
        if (mistake is not null) ReportType(operation.Column, mistake);
    }

    private void Check(RuleOperation operation, Shape left, Shape right)
    {
        bool isComparison = operation.Operator is RuleOperator.Equal or RuleOperator.NotEqual or RuleOperator.In;
        bool isLookup = operation.Operator == RuleOperator.In;
        if (left.Form == Form.Map || (right.Form == Form.Map && !isLookup && operation.Operator != RuleOperator.Choose))
            Report(operation.Column, "a whole map allows only [key], 'in' and 'where'");
        else if (operation.IsLoop && (left.IsItem || left.Form == Form.MapProperty))
            Report(operation.Column, $"'{operation.Text}' over a map is not supported");
        else if (isLookup && left.Form == Form.Text && right.IsItem && book.Maps[right.Name!].Fields.ContainsKey(left.Name!))
            Report(operation.Column, $"a declared property is always in its item: compare '{left.Name}' with null");
        else if (operation.Operator == RuleOperator.Equal && (left.Form, right.Form) is (Form.FoundItem, Form.Null) or (Form.Null, Form.FoundItem))
            Report(operation.Column, "a missing item is an error, and never null: test its key with 'in'");
        else if (isComparison && left.TextField is { } text && text == right.TextField)
            Report(operation.Column, $"a text with an equal string can have other ids, which misplaces others' typing: test \"'{text}' in changed\"");
        else if (isComparison)
        {
            CheckConstants(operation.Column, left, right);
            CheckConstants(operation.Column, right, left);
        }
    }

    // A misspelt constant is dangerous: `right != 'writer'` and `!('By' in changed)` allow everything.
    private void CheckConstants(int column, Shape subject, Shape constants)
    {
        foreach (var constant in constants.Items ?? [constants])
        {
            if (constant is not { Form: Form.Text, Name: { } text }) continue;
            if (subject.Form == Form.Right && text is not ("write" or "manage" or "own"))
                Report(column, $"'right' is 'write', 'manage' or 'own', and never '{Reject.Excerpt(text)}'");
            if (subject.Form == Form.NotText) Report(column, $"{subject.Name} never equals the string '{Reject.Excerpt(text)}'");
            if (subject.Form is Form.Changed or Form.ChangedName && !book.Maps[map!].Fields.ContainsKey(text)) ReportUnknown(column, new(map!, text));
        }
        if (subject.Form != Form.Changed || constants.Items?.All(item => item.Form == Form.Text) != true) return;

        string[] written = [.. constants.Items.Select(item => item.Name!)], sorted = [.. written.Order(StringComparer.Ordinal)];
        if (!written.SequenceEqual(sorted)) Report(column, $"'changed' is sorted: write ['{string.Join("', '", sorted)}']");
    }

    private Shape ReportUnknown(int column, NamedProperty property)
    {
        findings.AddUndeclared(property, $"{_place}column {column}: ");
        return Unknown;
    }

    private Shape Report(int column, string mistake)
    {
        findings.Mistake ??= $"{_place}column {column}: {mistake}";
        return Unknown;
    }

    private void ReportType(int column, string mistake) => findings.TypeMistake ??= $"{_place}column {column}: {mistake}";

    private static readonly Shape Unknown = new(Form.Unknown);

    private enum Form { Unknown, Null, Text, List, Plain, NotText, Right, Changed, ChangedName, Maps, Map, Item, FoundItem, MapProperty, Net, Totals, Now }

    /// <summary>The known part of a value.</summary>
    /// <param name="Form">The thing that the value stands for.</param>
    /// <param name="Name">The text of a constant, the name of a map, or for a value without properties, the beginning of a message.</param>
    /// <param name="Kind">The type that follows from the declarations, or null.</param>
    private sealed record Shape(Form Form, string? Name = null, RuleKind? Kind = null)
    {
        /// <summary>The items of a list that the rule writes out.</summary>
        public Shape[]? Items { get; init; }

        /// <summary>The part that all items of a list have in common.</summary>
        public Shape? Element { get; init; }

        /// <summary>The name of the property, if the value is a <c>text</c> of <c>before</c> or <c>after</c>.</summary>
        public string? TextField { get; init; }

        public bool IsItem => Form is Form.Item or Form.FoundItem;
    }
}
