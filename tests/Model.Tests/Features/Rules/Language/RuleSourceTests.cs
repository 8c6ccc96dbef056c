namespace Hhs.Model.Tests.Types.Ruled;

public sealed class RuleSourceTests
{
    [Theory]
    [InlineData("\ufeff{'maps':{}}", "{'maps':{}}")]
    [InlineData("{'$schema':'a','maps':{}}", "{'maps':{}}")]
    [InlineData("{'maps':{},'$schema':'a'}", "{'maps':{}}")]
    [InlineData("{'maps':{},'$schema':/*,*/'a//b','amend':{},}", "{'maps':{},'amend':{}}")]
    [InlineData("/* ' */{'maps':{/* } */}/*,*/,/**/}// end", "{'maps':{}}")]
    [InlineData("{'maps':{},'amend':{'é // /* \\' ,}':'true','$schema':'true',}}", "{'maps':{},'amend':{'é // /* \\' ,}':'true','$schema':'true'}}")]
    [InlineData("// é\r\n{\r\n  '$schema': 'a',\r\n  // b\r\n  'maps': {}, // c\r\n\t'amend': { },\r\n}\r\n", "{\n  'maps': {},\n\t'amend': { }\n}")]
    public void The_writer_removes_the_additions_that_an_entry_cannot_have(string source, string stored)
    {
        Assert.Equal(Json(stored), RuleSource.TryRead(Json(source), out _)?.Text);
        Assert.Null(RuleBook.TryRead(Json(source), out _));
    }

    [Theory]
    [InlineData("/*,}*/")]
    [InlineData(" // é,\n")]
    [InlineData("/* a\n b */ // c\r\n  ")]
    public void Comments_are_removed_around_each_value_and_comma(string comment)
    {
        string source = Json("_{_'maps':_{_'M':_{_'fields':_{_'a':_'int'_,_'b':_'int'_,_}_}_,_}_,_'amend':_{_}_,_'$schema':_'a'_,_}_");
        string? stored = RuleSource.TryRead(source.Replace("_", comment, StringComparison.Ordinal), out _)?.Text;
        Assert.NotNull(stored);
        Assert.Equal(Json("{'maps':{'M':{'fields':{'a':'int','b':'int'}}},'amend':{}}"), string.Concat(stored.Split()));
    }

    [Fact]
    public void A_strict_text_is_stored_unchanged()
    {
        string text = Json(" {\r\n\r\n'm\\u0061ps'  :  {} , 'amend':{'// a':'true'}}\n");
        Assert.Equal(text, RuleSource.TryRead(text, out _)?.Text);
    }

    [Theory]
    [InlineData("// a\n/* b\n*/ {'$schema':'a',\n'maps':{} 'amend':{}}", "not valid JSON at line 4, column 11")]
    [InlineData("{'maps':{}}\n/* open", "not valid JSON at line 2")]
    [InlineData("{'maps':{,}}", "not valid JSON at line 1")]
    [InlineData("{'maps':{},,}", "not valid JSON at line 1")]
    [InlineData("{'maps':{}} {}", "not valid JSON at line 1")]
    [InlineData("{'$schema':", "not valid JSON at line 1")]
    [InlineData("// nothing", "not valid JSON at line 1")]
    [InlineData("{'maps':{},'maps':{},}", "'maps' occurs twice")]
    [InlineData("{'maps':{'M':{'fields':{},'$schema':'a'}}}", "M: '$schema' is unknown")]
    [InlineData("{'maps':{},'\\ud800':1,}", "lone surrogate")]
    public void A_mistake_is_reported_with_its_place_in_the_source(string source, string message)
    {
        Assert.Null(RuleSource.TryRead(Json(source), out var why));
        Assert.Contains(message, why.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_lone_surrogate_is_refused_and_not_replaced() => Assert.Null(RuleSource.TryRead(Json("{'maps':{},'amend':{'\ud800':'true'},}"), out _));

    [Fact]
    public void The_size_limit_applies_to_the_stored_text()
    {
        string filler = new('a', RuleBook.TextBytesMax);
        Assert.NotNull(RuleSource.TryRead(Json("{'maps':{}} // " + filler), out _));
        Assert.Null(RuleSource.TryRead(Json("{'maps':{},'" + filler + "':1,}"), out var why));
        Assert.Equal(RejectCode.OverLimit, why.Code);
    }

    private static string Json(string text) => text.Replace('\'', '"');
}
