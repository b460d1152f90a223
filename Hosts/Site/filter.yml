# The compiler adds this method to each record.
apiRules:
- exclude:
    uidRegex: \{Clone\}\$$
