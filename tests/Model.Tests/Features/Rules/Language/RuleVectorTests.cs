using System.Text.Json;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Ruled;

/// <summary>The frozen results and step counts of the rule language. A change of any of them would split the members of a space.</summary>
public sealed class RuleVectorTests
{
    [Fact]
    public void Each_frozen_expression_has_its_result_and_its_step_count()
    {
        var file = Vector.File("rule-language.json");
        var (before, after) = ((Literal.Map)file.GetProperty("old").AsLiteral(), (Literal.Map)file.GetProperty("new").AsLiteral());
        List<string> wrong = [];
        foreach (var row in file.GetProperty("cases").EnumerateArray())
        {
            var found = Evaluate(RulesOf(file.GetProperty("fields"), row[0]), before, after);
            if (found != (row[1].GetString(), row[2].GetInt32())) wrong.Add($"{row} gives {found}");
        }
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        Assert.True(file.GetProperty("cases").GetArrayLength() > 150);
    }

    private static (string Result, int Steps) Evaluate(string rules, Literal.Map before, Literal.Map after)
    {
        if (RuleBook.TryRead(rules, out _) is not { } book) return ("malformed", 0);
        book.FindMistake();
        string result = RuleTrial.Judge(book, before, after, out int steps) switch
        {
            null => "true",
            { Reason: "R", Error: var error } => error is null ? "false" : "error",
            var other => other.Reason,
        };
        return (result, steps);
    }

    // The expression is the only rule, and judges the edit of an item of Things.
    private static string RulesOf(JsonElement fields, JsonElement expression)
    {
        var maps = fields.EnumerateObject().Select(map =>
            $$"""  "{{map.Name}}": { "fields": {{map.Value}}, "add": {}, "edit": { {{(map.Name == "Things" ? $"\"R\": {expression.GetRawText()}" : "")}} } }""");
        return $$"""{ "maps": { {{string.Join(',', maps)}} } }""";
    }
}
