using System.Text;
using static Hhs.Files.Tests.Reading.Reads;

namespace Hhs.Files.Tests.Reading;

public sealed class JsonTests
{
    private static readonly string[] Expected = ["""{"id":"1","name":"Ann","price":1.5}""", """{"id":"2","name":"Bob","price":12}"""];

    [Theory]
    [InlineData("""[{"id":"1","name":"Ann","price":1.5},{"id":"2","name":"Bob","price":12}]""")]
    [InlineData("""[ {"price":1.50,"name":"\u0041nn","id":"1"}, {"id":"2","name":"Bob","price":12,}, ]""")]
    [InlineData("// exported\n[\n  {\"id\":\"1\",\"name\":\"Ann\",\"price\":1.5},\n  {\"id\":\"2\",\"name\":\"Bob\",\"price\":12}\n]")]
    [InlineData("{\"id\":\"1\",\"name\":\"Ann\",\"price\":1.5}\n{\"id\":\"2\",\"name\":\"Bob\",\"price\":12}\n")]
    [InlineData("{\"id\":\"1\",\"name\":\"Ann\",\"price\":1.5}\n// Bob\n{\"id\":\"2\",\"name\":\"Bob\",\"price\":12}\n")]
    [InlineData("\n{\"id\":\"1\",\"name\":\"Ann\",\"price\":1.5}\r\n\r\n{\"id\":\"2\",\"name\":\"Bob\",\"price\":12}")]
    public void JSON_arrays_and_JSON_Lines_give_the_same_rows_for_any_JSON_file_extension(string text)
    {
        foreach (string name in (string[])["a.json", "a.jsonl", "a.ndjson"])
        {
            Assert.Equal(Expected, Rows(File(text, name)));
            Assert.Equal(Expected, Rows(File([.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(text)], name)));
            Assert.Equal(Expected, Rows(File([.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(text)], name)));
        }
    }

    [Theory]
    [InlineData("[1,2]", "1", "2")]
    [InlineData(" [ \"a\" , true ]", "\"a\"", "true")]
    [InlineData("[1]\n[2]\n", "[1]", "[2]")]
    public void JSON_is_detected_by_content_when_there_is_no_file_extension(string text, params string[] rows)
    {
        Assert.Equal(rows, Rows(File(text, "standard input"), valueName: "record"));
        Assert.Equal(["""{"[id]":1,"[name]":"Ann"}"""], Rows(File("[id],[name]\n1,Ann\n", "standard input")));
    }

    [Fact]
    public void A_number_that_would_lose_digits_becomes_text_and_null_is_kept() =>
        Assert.Equal(["""{"a":"12345678901234567890","b":{"null":true},"c":[{"null":true}]}"""], Rows(File("""[{"a":12345678901234567890,"b":null,"c":[null]}]""", "a.json")));

    [Fact]
    public void An_invalid_line_of_JSON_Lines_is_skipped_but_an_invalid_JSON_array_fails_the_whole_file()
    {
        string[] rows = Rows(File("{\"a\":1}\n{\"a\":2}\n{\"a\":", "log.jsonl"));
        Assert.Equal(2, rows.Count(row => row.StartsWith("{\"a\":", StringComparison.Ordinal)));
        Assert.StartsWith("line 3: it is not JSON", rows[2], StringComparison.Ordinal);
        Assert.Equal("""{"a":2}""", Rows(File("{\"a\":\n{\"a\":2}\n", "log.jsonl"))[1]);
        Assert.StartsWith("it is not JSON: line 3", Refused(File("[\n{\"a\":1},\n{\"a\":", "a.json")).Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void JSON_in_a_Markdown_code_fence_is_refused_with_a_message_about_the_fence() =>
        Assert.Contains("```", Refused(File("```json\n[{\"a\":1}]\n```\n", "a.json")).Cause, StringComparison.Ordinal);

    [Fact]
    public void JSON_with_rows_nested_in_a_property_is_refused_and_the_message_names_the_property() =>
        Assert.Contains("rows in its 'items'", Refused(File("""{"total":1,"items":[{"a":1}]}""", "a.json")).Cause, StringComparison.Ordinal);
}
