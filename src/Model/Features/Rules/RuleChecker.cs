namespace Hhs.Model;

/// <summary>Finds mistakes in a well-formed rule before it is stored, by following which map or item each part of the expression stands for.</summary>
/// <remarks>It reports only parts that can never do what their author meant. No verdict depends on it.</remarks>
internal sealed class RuleChecker(RuleBook book, string? map, string action, List<NamedProperty>? undeclared)
{
    private readonly List<Shape> _variables = [];
    private string? _mistake;

    /// <param name="book">The rules.</param>
    /// <param name="undeclared">Receives the undeclared properties that the rules name, which are then no mistake. Null reports them.</param>
    public static string? FindMistake(RuleBook book, List<NamedProperty>? undeclared = null)
    {
        string? mistake = Check(null, "amend", book.Amend);
        foreach (var (name, rules) in book.Maps)
        {
            mistake ??= Check(name, "add", rules.Add) ?? Check(name, "edit", rules.Edit) ?? Check(name, "remove", rules.Remove)
                ?? Check(name, "check", rules.Check);
        }
        return mistake;

        string? Check(string? map, string action, Rule[]? rules) => new RuleChecker(book, map, action, undeclared).FindMistake(rules);
    }

    private string? FindMistake(Rule[]? rules)
    {
        foreach (var rule in rules ?? [])
        {
            Follow(rule.Expression);
            if (_mistake is not null) return $"{RuleBook.PlaceOf(map is null ? action : $"{map}.{action}", rule.Reason)}, {_mistake}";
        }
        return null;
    }

    private Shape Follow(RuleExpression? expression)
    {
        if (expression is null) return default;
        var shape = expression.First switch
        {
            RuleOperand.Constant { Value.Kind: RuleKind.String } text => new(Form.Text, text.Value.Text),
            RuleOperand.Constant { Value.Kind: RuleKind.Null } => new(Form.Null),
            RuleOperand.List list => new(Form.List, Items: [.. list.Items.Select(Follow)]),
            RuleOperand.Name name => ShapeOf(name),
            RuleOperand.Variable variable => _variables[variable.Slot],
            _ => default(Shape),
        };
        foreach (var operation in expression.Operations)
        {
            var right = operation.Operator is RuleOperator.All or RuleOperator.Exists ? FollowBody(operation.Right, shape) : Follow(operation.Right);
            var otherwise = Follow(operation.Otherwise);
            if (operation.Operator != RuleOperator.Index) Check(operation, shape, right);
            shape = operation.Operator switch
            {
                RuleOperator.Index => Select(shape, right.Form == Form.Text ? right.Name : null, operation.Column),
                RuleOperator.Choose => new(Form.Unknown, Number: right.Number ?? otherwise.Number),
                _ => default,
            };
        }
        return shape;
    }

    private Shape FollowBody(RuleExpression? body, Shape list)
    {
        _variables.Add(list.Form == Form.Changed ? new(Form.ChangedName) : default);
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
        (RuleName.Author or RuleName.Key, _) => new(Form.Plain, $"'{RuleParser.TextOf(name.Which)}' is a string, so it"),
        (RuleName.Right, _) => new(Form.Right),
        (RuleName.Changed, _) => new(Form.Changed),
        (RuleName.Old or RuleName.New, _) => new(Form.Maps),
        (RuleName.Net, _) => new(Form.Net),
        _ => default,
    };

    // The key is null if it is not a constant string.
    private Shape Select(Shape from, string? key, int column) => from.Form switch
    {
        Form.Map => new(Form.FoundItem, from.Name),
        _ when key is null => default,
        Form.Plain or Form.NotText => Report(column, $"{from.Name} has no property '{Reject.Excerpt(key)}'"),
        Form.Maps or Form.Net when !book.Maps.ContainsKey(key) => Report(column, $"the map '{Reject.Excerpt(key)}' is not declared"),
        Form.Maps => new(Form.Map, key),
        Form.Net => new(Form.Totals, key),
        Form.Item or Form.FoundItem or Form.Totals when !book.Maps[from.Name!].Fields.ContainsKey(key) =>
            ReportUnknown(column, new(from.Name!, key, IsSummed: from.Form == Form.Totals)),
        Form.Totals when book.Maps[from.Name!].Fields[key].Name != "int" => Report(column, $"'net' sums only int properties, and '{key}' is none"),
        Form.Item or Form.FoundItem => ShapeOf(key, book.Maps[from.Name!].Fields[key]),
        _ => default,
    };

    private static Shape ShapeOf(string property, FieldType type) => type.Name switch
    {
        "map" => new(Form.MapProperty),
        "list" => default,
        "number" => new(Form.NotText, $"'{property}' is declared as number, so it", Number: property),
        _ => new(type.Name == "string" ? Form.Plain : Form.NotText, $"'{property}' is declared as {type.Name}, so it"),
    };

    private void Check(RuleOperation operation, Shape left, Shape right)
    {
        bool isComparison = operation.Operator is RuleOperator.Equal or RuleOperator.NotEqual or RuleOperator.In;
        bool isLookup = operation.Operator == RuleOperator.In;
        if (left.Form == Form.Map || (right.Form == Form.Map && !isLookup && operation.Operator != RuleOperator.Choose))
            Report(operation.Column, "a whole map allows only [key] and 'in'");
        else if (operation.Operator is RuleOperator.All or RuleOperator.Exists && (left.IsItem || left.Form == Form.MapProperty))
            Report(operation.Column, $"'{operation.Text}' over a map is not supported");
        else if (isLookup && left.Form == Form.Text && right.IsItem && book.Maps[right.Name!].Fields.ContainsKey(left.Name!))
            Report(operation.Column, $"a declared property is always in its item: compare '{left.Name}' with null");
        else if (operation.Operator == RuleOperator.Equal && (left.Form, right.Form) is (Form.FoundItem, Form.Null) or (Form.Null, Form.FoundItem))
            Report(operation.Column, "a missing item is an error, and never null: test its key with 'in'");
        // Whole values would pass, so the author's own tests may not show that every fraction is refused.
        else if (operation.Operator is >= RuleOperator.Add and <= RuleOperator.Remainder && (left.Number ?? right.Number) is { } number)
            Report(operation.Column, $"'{operation.Text}' computes only with int, and '{number}' is a number: store an int in a smaller unit, such as cents");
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
        undeclared?.Add(property);
        return undeclared is null ? Report(column, $"{property.Map} has no property '{Reject.Excerpt(property.Name)}'") : default;
    }

    private Shape Report(int column, string mistake)
    {
        _mistake ??= $"column {column}: {mistake}";
        return default;
    }

    private enum Form { Unknown, Null, Text, List, Plain, NotText, Right, Changed, ChangedName, Maps, Map, Item, FoundItem, MapProperty, Net, Totals }

    /// <summary>The known part of a value.</summary>
    /// <param name="Form">The thing that the value stands for.</param>
    /// <param name="Name">The text of a constant, the name of a map, or for a value without properties, the beginning of a message.</param>
    /// <param name="Items">The items of a list that the rule writes out.</param>
    /// <param name="Number">The property of the type <c>number</c> that the value may come from.</param>
    private readonly record struct Shape(Form Form, string? Name = null, Shape[]? Items = null, string? Number = null)
    {
        public bool IsItem => Form is Form.Item or Form.FoundItem;
    }
}

/// <summary>A property that a rule names. <paramref name="IsSummed"/> is true if the rule reads its total from <c>net</c>.</summary>
internal readonly record struct NamedProperty(string Map, string Name, bool IsSummed = false);
